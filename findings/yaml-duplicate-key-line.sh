#!/usr/bin/env bash
# The npm package yaml and the position of a duplicate key.
#
# Expected: the error for a repeated key names the line of that key, which is line 2 in both documents.
# Seen, yaml 2.9.1: if the entry before it has no value, the error names the line before:
#     "a: 1\na: 2": DUPLICATE_KEY at line 2
#     "a:\na: 2": DUPLICATE_KEY at line 1
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts yaml@2.9.1

node - <<'J' | tee seen.txt
for (const text of ['a: 1\na: 2', 'a:\na: 2']) {
  const [error] = require('yaml').parseDocument(text).errors
  console.log(`${JSON.stringify(text)}: ${error.code} at line ${error.linePos[0].line}`)
}
J
diff seen.txt - <<'T'
"a: 1\na: 2": DUPLICATE_KEY at line 2
"a:\na: 2": DUPLICATE_KEY at line 1
T
