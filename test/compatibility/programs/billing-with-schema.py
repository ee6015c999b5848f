"""Reads orders with Confluent's deserializer of Avro or Protobuf, and writes the id of each as an invoice in Avro."""

import os
import sys

from confluent_kafka import Consumer, Producer
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer, AvroSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf.wrappers_pb2 import StringValue

registry = SchemaRegistryClient({'url': os.environ['SCHEMA_REGISTRY_URL']})
is_avro = sys.argv[1].endswith('.avsc')
decode = AvroDeserializer(registry) if is_avro else ProtobufDeserializer(StringValue)
encode = AvroSerializer(registry, '"string"')
servers = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS']}
consumer = Consumer({**servers, 'group.id': 'billing', 'enable.auto.commit': False})
producer = Producer(servers)
consumer.subscribe(['orders'])
while True:
    record = consumer.poll()
    order = decode(record.value(), SerializationContext('orders', MessageField.VALUE))
    producer.produce('invoices', encode(order['id'] if is_avro else order.value, SerializationContext('invoices', MessageField.VALUE)))
    producer.flush()
    consumer.commit(record, asynchronous=False)
