"""Writes an invoice for each order, with confluent-kafka. The argument names the version; README.md lists them."""

import os
import queue
import sys
import threading
import uuid

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

version = sys.argv[1]
servers = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS']}
# Further arguments are settings of the consumer, as NAME=VALUE.
settings = dict(argument.split('=') for argument in sys.argv[2:])
group = {'group.id': 'billing', 'auto.offset.reset': 'earliest'}
consumer = Consumer({**servers, **group, 'enable.auto.commit': version == 'worker', **settings})
producer = Producer({**servers, 'transactional.id': str(uuid.uuid4())} if version == 'transactional' else servers)
waiting = queue.Queue()


def delivered(error, _):
    if error:
        raise KafkaException(error)


def bill(order):
    print('billing', order.key().decode())
    producer.produce('invoices', key=order.key(), value=order.value(), on_delivery=delivered)
    if version != 'no-flush':
        producer.flush()


def work():
    while True:
        bill(waiting.get())


threading.Thread(target=work, daemon=True).start()
if version == 'transactional':
    producer.init_transactions()
consumer.subscribe(['orders'])
while True:
    order = consumer.poll(1)
    if order is None:
        continue
    if order.error():
        raise KafkaException(order.error())
    if version == 'worker':
        waiting.put(order)
    elif version == 'commit-first':
        consumer.commit(order, asynchronous=False)
        bill(order)
    elif version == 'transactional':
        member = consumer.consumer_group_metadata()
        producer.begin_transaction()
        bill(order)
        producer.send_offsets_to_transaction([TopicPartition('orders', order.partition(), order.offset() + 1)], member)
        producer.commit_transaction()
    else:
        bill(order)
        consumer.commit(order, asynchronous=False)
