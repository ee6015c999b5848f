# A light workload for `samsa bench run`, in the format of the OpenMessaging Benchmark.
name: Orders
topics: 1
partitionsPerTopic: 12
keyDistributor: KEY_ROUND_ROBIN
messageSize: 500
useRandomizedPayloads: true
randomBytesRatio: 0.4
randomizedPayloadPoolSize: 200
producersPerTopic: 3
subscriptionsPerTopic: 2
consumerPerSubscription: 1
producerRate: 2000
warmupDurationMinutes: 1
testDurationMinutes: 2
