"""registry_calls.py URL: manages schemas with Confluent's client, and fails at the first unexpected result."""
import sys

from confluent_kafka import schema_registry as sr


def client():
    """Each call has a new client, so that no result comes from a cache."""
    return sr.SchemaRegistryClient({"url": sys.argv[1]})


def rejected(call):
    try:
        call()
    except sr.SchemaRegistryError as error:
        return error.http_status_code, error.error_code


subject = "shop/orders-value"
rule = sr.Rule("positive", None, sr.RuleKind.CONDITION, sr.RuleMode.WRITE, "CEL", None, None, "message > 0", None, None, False)
metadata = sr.Metadata(None, sr.MetadataProperties({"owner": "shop"}), None)
first = client().register_schema_full_response(subject, sr.Schema('"int"', "AVRO", [], metadata, sr.RuleSet(None, [rule])))
second = client().register_schema(subject, sr.Schema('"long"'))
assert (first.schema_id, first.version, second) == (1, 1, 2)
assert client().get_schema(1).rule_set.domain_rules[0].expr == "message > 0"
assert client().get_schema_by_guid(first.guid).schema_str == '"int"'
assert client().lookup_schema(subject, sr.Schema('"long"')).version == 2
assert client().get_latest_with_metadata(subject, {"owner": "shop"}).schema_id == 2
assert client().get_subjects() == client().get_subjects_by_schema_id(1) == [subject]
assert client().get_versions(subject) == [1, 2]
assert client().get_referenced_by(subject, 1) == []
assert client().get_contexts() == ["."]

assert client().test_compatibility(subject, sr.Schema('"double"'))
client().set_compatibility(subject, "FULL")
assert client().get_compatibility(subject) == "FULL"
assert not client().test_compatibility_all_versions(subject, sr.Schema('"double"'))
assert rejected(lambda: client().register_schema(subject, sr.Schema('"double"'))) == (409, 40901)

client().update_mode(subject, "READONLY")
assert rejected(lambda: client().delete_subject(subject)) == (422, 42205)
client().delete_mode(subject)
assert client().delete_version(subject, 1) == 1
assert client().delete_subject(subject) == [2]
assert rejected(lambda: client().get_latest_version(subject)) == (404, 40401)
