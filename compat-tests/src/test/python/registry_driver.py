"""Runs Confluent's Python client for ClientDriver. Each line of the input is a call in JSON, and gets a line as its answer."""

import functools
import json
import sys
import traceback
import unittest
from base64 import b64decode, b64encode

from confluent_kafka.schema_registry import (
    Schema,
    SchemaRegistryClient,
    SchemaRegistryError,
    ServerConfig,
    dual_schema_id_deserializer,
    header_schema_id_serializer,
)
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import (
    ProtobufDeserializer,
    ProtobufSerializer,
)
from confluent_kafka.schema_registry.serde import SchemaId
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import empty_pb2, json_format
from google.protobuf.message_factory import GetMessageClass

HEADER = "__value_schema_id"


@functools.cache
def connect(url, login):
    return SchemaRegistryClient({"url": url, "max.retries": 0} | ({"basic.auth.user.info": login} if login else {}))


def message_class(client, schema, path):
    """Stands in for generated code, with the client's own way to load a descriptor and its references."""
    loader = ProtobufDeserializer(empty_pb2.Empty, {}, client)
    file, pool = loader._get_parsed_schema(schema)
    return GetMessageClass(loader._get_message_desc(pool, pool.FindFileByName(file.name), path))


def register(client, call):
    return client.register_schema(call["subject"], Schema.from_dict(call["schema"]))


def serialize(client, call):
    schema = client.get_latest_version(call["model"] + "-value", "serialized").schema
    registers = call["model"] != call["topic"]
    config = {"auto.register.schemas": registers, "use.latest.version": not registers}
    if call["inHeader"]:
        config["schema.id.serializer"] = header_schema_id_serializer
    value = call["value"]
    if call["type"] == "PROTOBUF":
        value = json_format.ParseDict(value, message_class(client, schema, [0])())
        serializer = ProtobufSerializer(type(value), client, config)
    elif call["type"] == "AVRO":
        serializer = AvroSerializer(client, schema, conf=config)
    else:
        serializer = JSONSerializer(schema, client, conf=config)
    headers = {}
    data = serializer(value, SerializationContext(call["topic"], MessageField.VALUE, headers))
    return {"value": b64encode(data).decode(), "header": b64encode(headers.get(HEADER, b"")).decode()}


def deserialize(client, call):
    data = b64decode(call["value"])
    headers = {HEADER: b64decode(call["header"])} if call["header"] else {}
    context = SerializationContext(call["topic"], MessageField.VALUE, headers)
    if call["type"] == "AVRO":
        return AvroDeserializer(client)(data, context)
    if call["type"] == "JSON":
        return JSONDeserializer(None, schema_registry_client=client)(data, context)
    named = SchemaId("PROTOBUF")
    dual_schema_id_deserializer(data, context, named)
    if headers:
        schema = client.get_schema_by_guid(str(named.guid), "serialized")
    else:
        schema = client.get_schema(named.id, fmt="serialized")
    deserializer = ProtobufDeserializer(message_class(client, schema, named.message_indexes), {}, client)
    return json_format.MessageToDict(deserializer(data, context))


def administer(client, call):
    """Calls each method of the client. The subject must be new, and the schemas must have one reference."""
    test = unittest.TestCase()

    def same(actual, expected):
        test.assertEqual(actual, expected)
        client.clear_caches()

    def refused(code, method, *arguments):
        with test.assertRaises(SchemaRegistryError) as caught:
            method(*arguments)
        same(caught.exception.error_code, code)

    subject = call["subject"]
    first = Schema.from_dict(call["first"] | {"metadata": {"properties": {"major": "1"}}})
    second = Schema.from_dict(call["second"] | {"metadata": {"properties": {"major": "2"}}})
    breaking = Schema.from_dict(call["breaking"])
    one = client.register_schema_full_response(subject, first)
    same(client.test_compatibility(subject, second, 1, verbose=True), True)
    same(client.test_compatibility_all_versions(subject, breaking), False)
    two = client.register_schema(subject, second, True)
    same(client.get_versions(subject), [1, 2])
    same(client.get_versions(subject, offset=1, limit=1), [2])
    same(client.lookup_schema(subject, second, True).version, 2)
    same(client.get_version(subject, 1).guid, one.guid)
    same(client.get_latest_version(subject).schema_id, two)
    same(client.get_latest_with_metadata(subject, {"major": "1"}).version, 1)
    same(client.get_schema(one.schema_id).references, first.references)
    same(client.get_schema_by_guid(one.guid), client.get_schema(one.schema_id, subject))
    same(sorted(client.get_schema_types()), ["AVRO", "JSON", "PROTOBUF"])
    same(client.get_subjects(subject), [subject])
    same(client.get_subjects_by_schema_id(two), [subject])
    same([(each.subject, each.version) for each in client.get_schema_versions(two)], [(subject, 2)])
    same(client.get_referenced_by(first.references[0].subject), [one.schema_id, two])
    refused(42206, client.delete_subject, first.references[0].subject)
    same(client.get_contexts(), ["."])

    same(client.set_compatibility(subject, "full")["compatibility"], "FULL")
    client.set_config(subject, ServerConfig(compatibility_group="major"))
    same(client.get_compatibility(subject), "FULL")
    same(client.get_config(subject).compatibility_group, "major")
    same(client.delete_config(subject).compatibility_level.value, "FULL")
    refused(40408, client.get_config, subject)
    client.set_compatibility(level="NONE")
    same(client.delete_config().compatibility_level.value, "NONE")
    same(client.get_compatibility(), "BACKWARD")

    same(client.update_mode(subject, "READONLY"), "READONLY")
    same(client.get_mode(subject), "READONLY")
    refused(42205, client.delete_version, subject, 1)
    same(client.delete_mode(subject), "READONLY")
    same(client.update_global_mode("READWRITE", True), "READWRITE")
    same(client.get_global_mode(), "READWRITE")

    same(client.delete_version(subject, 1), 1)
    same(client.get_versions(subject, deleted_only=True), [1])
    same(client.lookup_schema(subject, first, deleted=True).version, 1)
    same(client.delete_version(subject, 1, True), 1)
    same(client.delete_subject(subject), [2])
    same(client.get_subjects(subject, deleted=True), [subject])
    same(client.delete_subject(subject, True), [2])
    refused(40403, client.get_schema, two)


def answer(call):
    client = connect(call["url"], call["login"])
    client.clear_caches()
    actions = {each.__name__: each for each in (register, serialize, deserialize, administer)}
    try:
        return {"result": actions[call["action"]](client, call)}
    except Exception as error:  # noqa: BLE001 (The test judges each failure.)
        return {"error": traceback.format_exc(), "status": getattr(error, "http_status_code", 0)}


for line in sys.stdin:
    print(json.dumps(answer(json.loads(line))), flush=True)
