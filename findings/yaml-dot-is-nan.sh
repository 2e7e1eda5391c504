#!/usr/bin/env bash
# The npm package yaml and plain scalars of YAML 1.1 that have no digit before an exponent.
#
# Expected: `.` and `e2` are strings, as they are for kubectl and in YAML 1.2.
# Seen, yaml 2.9.1 with the version 1.1: both are NaN, without an error or a warning.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts yaml@2.9.1

node - <<'J' | tee seen.txt
for (const version of ['1.1', '1.2'])
  console.log(`${version}: ${require('yaml').parse('[., e2]', { version }).join(' ')}`)
J
diff seen.txt - <<'T'
1.1: NaN NaN
1.2: . e2
T
