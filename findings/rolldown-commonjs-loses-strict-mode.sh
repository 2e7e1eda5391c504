#!/usr/bin/env bash
# An ES module that Rolldown converts to CommonJS.
#
# Expected: it behaves as its source, which is strict, and as the output of Rollup.
# Seen, Rolldown 1.2.16 with default options: the output has no "use strict", so a write to a frozen object is silently dropped.
# The option `output.strict` is 'auto', which only copies a directive from the source. Rollup 4.52.4 writes one.
#     source: TypeError
#     rollup: TypeError
#     rolldown: no error
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
npm install --prefix . --silent --no-audit --no-fund --ignore-scripts rolldown@1.2.16 rollup@4.52.4

cat > source.mjs <<'J'
export const settings = Object.freeze({ retries: 3 })
try {
  settings.retries = 5
  console.log('no error')
} catch (error) {
  console.log(error.name)
}
J
for bundler in rollup rolldown; do
  "node_modules/.bin/$bundler" source.mjs --format cjs --file "$bundler.cjs" >&2
done
seen=$(for file in source.mjs rollup.cjs rolldown.cjs; do echo "${file%.*}: $(node "$file")"; done)
echo "$seen"
[ "$seen" = $'source: TypeError\nrollup: TypeError\nrolldown: no error' ]
