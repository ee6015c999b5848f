"""`python protobuf-serializers.py URL < STEPS`; see ../protobuf-serializers.night.test.ts."""

import base64
import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer, ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import descriptor_pool, message_factory
from google.protobuf.json_format import MessageToDict, ParseDict

context = SerializationContext("orders", MessageField.VALUE)
client = SchemaRegistryClient({"url": sys.argv[1]})
results = []
for step in json.load(sys.stdin.buffer):
    pool = descriptor_pool.DescriptorPool()
    for file in step["files"]:
        pool.AddSerializedFile(base64.b64decode(file["descriptor"]))
    Order = message_factory.GetMessageClass(pool.FindMessageTypeByName("shop.Order"))
    if "value" in step:
        results.append(ProtobufSerializer(Order, client)(ParseDict(step["value"], Order()), context).hex())
    else:
        deserializer = ProtobufDeserializer(Order, schema_registry_client=client)
        results.append(MessageToDict(deserializer(bytes.fromhex(step["hex"]), context)))
json.dump(results, sys.stdout)
