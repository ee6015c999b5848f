"""`python confluent-serializers.py WRITE_URL READ_URL < STEPS`; see ../serializers.slow.test.ts."""

import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.error import SchemaRegistryError
from confluent_kafka.schema_registry.json_schema import JSONDeserializer, JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.json_format import MessageToDict, ParseDict

file = descriptor_pb2.FileDescriptorProto(name="source.proto", package="shop", syntax="proto3")
file.message_type.add(name="Source").field.add(name="fileName", number=1, type="TYPE_STRING", label="LABEL_OPTIONAL")
pool = descriptor_pool.DescriptorPool()
pool.Add(file)
Source = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Source"))

writing, reading = (SchemaRegistryClient({"url": url}) for url in sys.argv[1:])


def round_trip(kind, schema, value):
    context = SerializationContext(kind, MessageField.VALUE)
    if kind == "AVRO":
        data = AvroSerializer(writing, schema)(value, context)
        return data, AvroDeserializer(reading)(data, context)
    if kind == "JSON":
        data = JSONSerializer(schema, writing)(value, context)
        return data, JSONDeserializer(None, schema_registry_client=reading)(data, context)
    data = ProtobufSerializer(Source, writing)(ParseDict(value, Source()), context)
    return data, MessageToDict(ProtobufDeserializer(Source, schema_registry_client=reading)(data, context))


results = []
for step in json.load(sys.stdin.buffer):
    try:
        data, value = round_trip(step["type"], step["schema"], step["value"])
        results.append({"hex": data.hex(), "value": value})
    except SchemaRegistryError as error:
        results.append({"status": error.http_status_code, "message": error.error_message})
json.dump(results, sys.stdout)
