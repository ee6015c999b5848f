"""Writes an invoice for each order. It can lose invoices, unless it is started with --flush. Needs confluent-kafka."""

import os
import sys

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

servers = {'bootstrap.servers': os.environ['KAFKA_BOOTSTRAP_SERVERS']}
assert (os.environ['REGION'], len(os.environ['API_TOKEN'])) == ('north', 14)
consumer = Consumer({**servers, 'group.id': 'billing', 'enable.auto.commit': False, 'auto.offset.reset': 'earliest'})
producer = Producer(servers)
REBALANCED = (KafkaError.UNKNOWN_MEMBER_ID, KafkaError.ILLEGAL_GENERATION, KafkaError.REBALANCE_IN_PROGRESS)
STALLING = (KafkaError.NOT_COORDINATOR, KafkaError.COORDINATOR_NOT_AVAILABLE)


def raise_if_failed(error, _invoice):
    if error:
        raise KafkaException(error)


consumer.subscribe(['orders'])
while True:
    order = consumer.poll(1)
    if order is None:
        continue
    if order.error():
        # After some errors, librdkafka never reads the partition again. A restart helps.
        if order.error().code() in STALLING:
            raise KafkaException(order.error())
        continue
    print('billing', order.key().decode())
    producer.produce('invoices', key=order.key(), value=order.value(), on_delivery=raise_if_failed)
    if '--flush' in sys.argv:
        producer.flush()
    try:
        consumer.commit(order, asynchronous=False)
    except KafkaException as failure:
        # After a rebalance, the new owner of the partition reads the order again.
        if failure.args[0].code() not in REBALANCED:
            raise
