"""`librdkafka-secured.py DIRECTORY CASE...`: see ../secured-clients.night.test.ts, which has the same program for each client."""

import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from confluent_kafka import Consumer, KafkaError, KafkaException, Producer

ROUNDS = 14
directory = sys.argv[1]


def settings_of(address, protocol, mechanism, password):
    settings = {"bootstrap.servers": address, "security.protocol": protocol, "log_level": 0}
    if protocol != "SASL_PLAINTEXT":
        settings["ssl.ca.location"] = f"{directory}/ca.pem"
    if mechanism == "none":
        return settings
    if protocol == "SSL":
        return settings | {name: f"{directory}/alice.pem" for name in ("ssl.key.location", "ssl.certificate.location")}
    settings["sasl.mechanism"] = mechanism
    if mechanism != "OAUTHBEARER":
        return settings | {"sasl.username": "alice", "sasl.password": password}
    if protocol == "SASL_SSL":
        return settings | {"oauth_cb": lambda _: (Path(directory, "token").read_text(), time.time() + 600)}
    return settings | {"enable.sasl.oauthbearer.unsecure.jwt": True, "sasl.oauthbearer.config": "principal=alice extension_trace=7"}


def raise_if_refused(error):
    if error.code() == KafkaError._AUTHENTICATION:
        raise KafkaException(error)


def values_of(name, settings):
    producer = Producer(settings | {"transactional.id": name, "error_cb": raise_if_refused})
    # librdkafka retries a refused login, and reports it only to the callback, which a poll calls.
    producer.poll(60 if name.endswith("-wrong") else 2)
    producer.init_transactions(30)
    consumer = Consumer(settings | {"group.id": name, "auto.offset.reset": "earliest"})
    consumer.subscribe([name])
    values = []
    for round in map(str, range(ROUNDS)):
        producer.begin_transaction()
        producer.produce(name, round)
        producer.flush(30)
        (producer.abort_transaction if round == "1" else producer.commit_transaction)(30)
        while round != "1" and round not in values:
            values += [record.value().decode() for record in consumer.consume(10, 0.1) if record.error() is None]
        time.sleep(0.4)
    consumer.close()
    return ",".join(values)


def outcome(case):
    name, *fields = case.split(",")
    try:
        return f"{name} {values_of(name, settings_of(*fields))}"
    except KafkaException as error:
        return f"{name} failed: {error}"


with ThreadPoolExecutor(len(sys.argv)) as pool:
    print("\n".join(pool.map(outcome, sys.argv[2:])))
