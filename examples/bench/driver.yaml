# The settings of topics and clients for `samsa bench run --driver`.
name: Replicated
driverClass: io.openmessaging.benchmark.driver.kafka.KafkaBenchmarkDriver
replicationFactor: 3
topicConfig: |
  min.insync.replicas=2
commonConfig: |
  request.timeout.ms=10000
producerConfig: |
  linger.ms=2
  batch.size=65536
  compression.type=lz4
consumerConfig: |
  auto.commit.interval.ms=1000
