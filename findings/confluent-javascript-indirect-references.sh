#!/usr/bin/env bash
# Confluent's Avro deserializer for JavaScript, and a reference that has a reference.
#
# Expected: a schema lists the references that it uses itself. Those of its references are resolved recursively.
# Seen, @confluentinc/schemaregistry 1.10.1: they are fetched, but parsed after the schema that needs them. The record can only be read if
# the outermost schema also lists the indirect reference, and lists it first.
#     Money: undefined type name: Currency
#     Currency, Money: {"total":{"currency":"EUR"}}
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
echo '{ "private": true }' > package.json
npm install --silent --no-audit --no-fund --ignore-scripts @confluentinc/schemaregistry@1.10.1

node --input-type=module - <<'J' | tee seen.txt
import confluent from '@confluentinc/schemaregistry'
for (const listed of [['Money'], ['Currency', 'Money']]) {
  const client = confluent.SchemaRegistryClient.newClient({ baseURLs: ['mock://'] })
  const register = (subject, schema, names) =>
    client.register(subject, { schemaType: 'AVRO', schema: JSON.stringify(schema), references: names.map((name) => ({ name, subject: name, version: 1 })) })
  await register('Currency', { type: 'enum', name: 'Currency', symbols: ['EUR'] }, [])
  await register('Money', { type: 'record', name: 'Money', fields: [{ name: 'currency', type: 'Currency' }] }, ['Currency'])
  const id = await register('orders-value', { type: 'record', name: 'Order', fields: [{ name: 'total', type: 'Money' }] }, listed)
  const read = new confluent.AvroDeserializer(client, confluent.SerdeType.VALUE, {}).deserialize('orders', Buffer.of(0, 0, 0, 0, id, 0))
  console.log(`${listed.join(', ')}: ${await read.then(JSON.stringify, (error) => error.message)}`)
}
J
diff seen.txt - <<'T'
Money: undefined type name: Currency
Currency, Money: {"total":{"currency":"EUR"}}
T
