"""BOOTSTRAP NAME: the copier of tools/soak/exactly-once/copiers.ts, with librdkafka."""

import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

bootstrap, name = sys.argv[1:]
common = {"bootstrap.servers": bootstrap, "reconnect.backoff.max.ms": 1000}
producer = Producer({**common, "transactional.id": name, "transaction.timeout.ms": 30000})
consumer = Consumer(
    {
        **common,
        "group.id": name,
        "session.timeout.ms": 6000,
        "heartbeat.interval.ms": 1000,
        "enable.auto.commit": False,
        "auto.offset.reset": "earliest",
    }
)


def copy(records):
    for record in records:
        for step in range(2):
            producer.produce("copies", record.value(), name, (record.partition() + step) % 3)
    ends = {record.partition(): record.offset() + 1 for record in records}
    offsets = [TopicPartition("numbers", partition, end) for partition, end in ends.items()]
    producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata())
    producer.flush()
    print("open", flush=True)
    time.sleep(0.2)
    producer.commit_transaction()
    print("committed", flush=True)


def take():
    """Returns the records that have arrived. A rebalance in between drops the earlier ones, which are then read again."""
    taken.clear()
    while len(taken) < 500 and (record := consumer.poll(0 if taken else 1)) is not None:
        if not record.error():
            taken.append(record)
    return list(taken)


taken = []
producer.init_transactions()
consumer.subscribe(["numbers"], on_revoke=lambda *_: taken.clear())
while True:
    records = take()
    if not records:
        continue
    producer.begin_transaction()
    try:
        copy(records)
    except KafkaException as error:
        if not error.args[0].txn_requires_abort():
            raise
        print("aborting:", error, flush=True)
        producer.abort_transaction()
        for partition, start in {record.partition(): record.offset() for record in reversed(records)}.items():
            consumer.seek(TopicPartition("numbers", partition, start))
