"""Writes an invoice for each order. It can lose invoices, unless it is started with --flush. Needs confluent-kafka."""

import os
import sys

from confluent_kafka import Consumer, KafkaException, Producer

servers = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS']}
consumer = Consumer({**servers, 'group.id': 'billing', 'enable.auto.commit': False})
producer = Producer(servers)


def raise_if_failed(error, _invoice):
    if error:
        raise KafkaException(error)


consumer.subscribe(['orders'])
while True:
    order = consumer.poll(1)
    if order is None or order.error():
        continue
    print('billing', order.key().decode())
    producer.produce('invoices', key=order.key(), value=order.value(), on_delivery=raise_if_failed)
    if '--flush' in sys.argv:
        producer.flush()
    consumer.commit(order, asynchronous=False)
