#!/usr/bin/env bash
# Confluent's Avro serializers for Python, with the schema id in a header. Needs Python 3.
#
# Expected: AvroDeserializer reads what AvroSerializer has written.
# Seen, confluent-kafka 2.16.1: it refuses payloads of up to 5 bytes, the size of the prefix that they do not have.
#     'abcde': 6 bytes, read as 'abcde'
#     'abcd': 5 bytes, Expecting data framing of length 6 bytes or more
set -euo pipefail
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
python3 -m venv venv
venv/bin/pip install -q --no-compile 'confluent-kafka[avro,schemaregistry]==2.16.1'

venv/bin/python - <<'P' | tee seen.txt
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext, SerializationError

client = SchemaRegistryClient.new_client({"url": "mock://"})
write = AvroSerializer(client, '"string"', conf={"schema.id.serializer": header_schema_id_serializer})
for value in ("abcde", "abcd"):
    context = SerializationContext("topic", MessageField.VALUE, [])
    payload = write(value, context)
    try:
        outcome = f"read as {AvroDeserializer(client)(payload, context)!r}"
    except SerializationError as error:
        outcome = str(error).split(" but ")[0]
    print(f"{value!r}: {len(payload)} bytes, {outcome}")
P
diff seen.txt - <<'T'
'abcde': 6 bytes, read as 'abcde'
'abcd': 5 bytes, Expecting data framing of length 6 bytes or more
T
