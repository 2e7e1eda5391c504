#!/usr/bin/env bash
# amaro, the type stripper in Node, and a loop variable with the name `of`.
#
# Expected: `for (const of of list)` runs from a .ts file. It is valid JavaScript, and has no types to strip.
# Seen, amaro 1.3.0, and Node 24.21.0 with its amaro 1.1.11: the same line runs as JavaScript, but the stripper refuses it:
#     Variable declaration list cannot be empty
# With any other name for the variable it is accepted.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts amaro@1.3.0
cat > finding.cjs <<'J'
const { transformSync } = require('amaro')
for (const name of ['of', 'each']) {
  const code = `for (const ${name} of ['runs']) console.log('${name}: JavaScript', ${name})`
  new Function(code)()
  try {
    transformSync(code, { mode: 'strip-only' })
    console.log(`${name}: amaro accepts it`)
  } catch (error) {
    console.log(`${name}: ${error.message}`)
  }
}
J
node finding.cjs | tee seen
grep -q 'of: JavaScript runs' seen
grep -q 'of: Variable declaration list cannot be empty' seen
grep -q 'each: amaro accepts it' seen
