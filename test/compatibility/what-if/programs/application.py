"""A producer or a consumer with librdkafka. ../applications.ts describes its arguments and its lines."""

import os
import signal
import sys
import threading

from confluent_kafka import Consumer, Producer

role, bootstrap, topic, *settings = sys.argv[1:]
config = {"bootstrap.servers": bootstrap, "client.id": role, **dict(each.split("=") for each in settings)}


def report(error, message):
    print("failed" if error else "acknowledged", message.value().decode(), flush=True)


def produce():
    producer = Producer(config)

    def deliver_reports():
        while True:
            producer.poll(0.1)

    threading.Thread(target=deliver_reports, daemon=True).start()
    for line in sys.stdin:
        producer.produce(topic, key="key", value=line.strip(), on_delivery=report)


def consume():
    consumer = Consumer({"group.id": topic, **config})
    consumer.subscribe([topic])
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    while not stopping.is_set():
        message = consumer.poll(0.5)
        if message is None or message.error():
            continue
        print("received", message.value().decode(), flush=True)
        if not sys.stdin.readline():
            return
        if config.get("enable.auto.offset.store") == "false":
            consumer.store_offsets(message)
    consumer.close()


produce() if role == "producer" else consume()
os._exit(0)
