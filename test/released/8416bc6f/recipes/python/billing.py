"""The service under test. It writes an invoice for each order, and then commits the order."""

import sys

from confluent_kafka import Consumer, Producer

servers = {"bootstrap.servers": sys.argv[1]}
producer = Producer(servers)
consumer = Consumer({**servers, "group.id": "billing", "auto.offset.reset": "earliest", "enable.auto.commit": False})
consumer.subscribe(["orders"])
while True:
    order = consumer.poll(1)
    if order is not None and order.error() is None:
        producer.produce("invoices", key=order.key())
        producer.flush()
        consumer.commit(order, asynchronous=False)
