#!/usr/bin/env bash
# jks-js and the certificate chain of a PKCS12 keystore. Needs OpenSSL 3 and Java's keytool.
#
# Expected: `toPem` returns the same `cert` for a key entry whether keytool stored it as JKS or as PKCS12: the certificate and its issuers.
# Seen, jks-js 1.1.7: from PKCS12, `cert` has only the first certificate. The issuer appears as `ca` of an entry of its own, like a trusted
# certificate, so a server that passes `cert` to Node sends no intermediate. The same entry as OpenSSL exports it raises an error:
#     keytool.jks: 2 in cert, entries node
#     keytool.p12: 1 in cert, entries node CN=issuer
#     openssl.p12: TypeError
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts jks-js@1.1.7

new='openssl req -x509 -noenc -newkey rsa:2048'
convert='keytool -importkeystore -srckeystore openssl.p12 -srcstorepass secret -deststorepass secret'
{
  $new -subj /CN=issuer -keyout issuer.key -out issuer.crt
  $new -subj /CN=node -keyout node.key -out node.crt -CA issuer.crt -CAkey issuer.key
  openssl pkcs12 -export -name node -inkey node.key -in node.crt -certfile issuer.crt -passout pass:secret -out openssl.p12
  $convert -destkeystore keytool.jks -deststoretype JKS
  $convert -destkeystore keytool.p12 -deststoretype PKCS12
} 2> /dev/null

node - <<'J' | tee seen.txt
for (const name of ['keytool.jks', 'keytool.p12', 'openssl.p12']) {
  try {
    const entries = require('jks-js').toPem(require('fs').readFileSync(name), 'secret')
    console.log(`${name}: ${entries.node.cert.match(/BEGIN/g).length} in cert, entries ${Object.keys(entries).join(' ')}`)
  } catch (error) {
    console.log(`${name}: ${error.name}`)
  }
}
J
diff seen.txt - <<'T'
keytool.jks: 2 in cert, entries node
keytool.p12: 1 in cert, entries node CN=issuer
openssl.p12: TypeError
T
