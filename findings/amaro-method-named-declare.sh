#!/usr/bin/env bash
# amaro, the type stripper in Node, and a private method with the name `declare`.
#
# Expected: `class A { private declare(): void {} }` runs from a .ts file. tsc accepts it.
# Seen, amaro 1.3.0 and Node 24.21.0: the stripper leaves `private` in its output, which is then not
# JavaScript:
#     Unexpected identifier 'declare'
# With another name for the method, `private` is removed.
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts amaro@1.3.0
cat > finding.cjs <<'J'
const { transformSync } = require('amaro')
for (const name of ['declare', 'note']) {
  const { code } = transformSync(`class A { private ${name}(): void {} }`, { mode: 'strip-only' })
  try {
    new Function(code)()
    console.log(`${name}: runs`)
  } catch (error) {
    console.log(`${name}: ${error.message} in ${code}`)
  }
}
J
node finding.cjs | tee seen
grep -q "declare: Unexpected identifier 'declare' in class A { private declare" seen
grep -q 'note: runs' seen
