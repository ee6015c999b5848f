"""Writes an invoice for each order. With the argument commit-first, it loses an order if it dies after the commit."""

import os
import signal
import sys

from confluent_kafka import Consumer, Producer

commits_first = "commit-first" in sys.argv
servers = {"bootstrap.servers": os.environ["KAFKA_BOOTSTRAP_SERVERS"]}
producer = Producer({**servers, "enable.idempotence": True})
consumer = Consumer(
    {
        **servers,
        "group.id": "billing",
        "group.protocol": os.environ.get("GROUP_PROTOCOL", "classic"),
        "auto.offset.reset": "earliest",
        "enable.auto.commit": False,
        # After LEADER_NOT_AVAILABLE for its topic, a new consumer may wait for this refresh before it joins.
        "topic.metadata.refresh.interval.ms": 5000,
    }
)
running = True


def stop(*_):
    global running
    running = False


def bill(order):
    errors = []
    producer.produce("invoices", key=order.key(), on_delivery=lambda error, _: errors.append(error))
    producer.flush()
    if errors != [None]:
        sys.exit(f"the invoice was not written: {errors}")
    print("billed", order.key().decode())


signal.signal(signal.SIGTERM, stop)
consumer.subscribe(["orders"])
while running:
    order = consumer.poll(0.1)
    if order is None or order.error():
        continue
    print("received", order.key().decode())
    if commits_first:
        consumer.commit(order, asynchronous=False)
        bill(order)
    else:
        bill(order)
        consumer.commit(order, asynchronous=False)
consumer.close()
