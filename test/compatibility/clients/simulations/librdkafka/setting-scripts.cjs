/** Scripts about the settings with which librdkafka starts, and those with which it does not. */

const { readFileSync } = require('node:fs')
const { tried } = require('./tools.cjs')

const sasl = { 'security.protocol': 'sasl_plaintext' }
const login = { ...sasl, 'sasl.username': 'a', 'sasl.password': 'b' }

/** They depend on how librdkafka was built, or cannot be simulated. */
const LEFT_OUT =
  /^(sasl\.(oauthbearer|kerberos)|https|ssl\.(engine|ca\.certificate)|plugin|topic\.blacklist|enable\.gapless|enabled_events|queuing|group\.protocol\.type|dr_)/

/** Each row has the global settings, and possibly those of topics. */
const starting = (client, rows) => async (tools) => {
  for (const row of rows) tools.note(...row, await tried(() => tools[client](...row).then(tools.close)))
}

module.exports = {
  async 'each documented setting is checked'({ Kafka, note }) {
    const rows = readFileSync(require.resolve('node-rdkafka/deps/librdkafka/CONFIGURATION.md'), 'utf8')
    for (const [, name, range] of rows.matchAll(/^([a-z]\S+) +\| +[*CP] +\|([^|]*)/gm)) {
      if (LEFT_OUT.test(name)) continue
      const [min, max] = range.split('..').map(Number)
      const values = ['other', '', ...(max === undefined ? [range.split(',')[0].trim()] : [min - 1, min, max, max + 1])]
      const marks = []
      for (const value of values) {
        const config = { [name]: value }
        for (const args of [[config], [{}, config]])
          marks.push((await tried(() => new Kafka.Producer(...args))) === 'ok' ? '+' : '-')
      }
      note(name, marks.join(''))
    }
  },

  async 'settings of Java are refused'({ Kafka, note }) {
    for (const name of [
      'sasl.jaas.config',
      'ssl.truststore.location',
      'ssl.truststore.password',
      'max.poll.records',
      'log.level',
    ])
      note(name, (await tried(() => new Kafka.Producer({ [name]: '1' }))) === 'ok')
  },

  'settings of a producer': starting('producer', [
    [{ 'broker.list': 'a' }],
    [{ 'security.protocol': 'tls' }],
    [{ 'security.protocol': 'PLAINTEXT', 'batch.size': '0x100', 'client.software.name': 'a' }],
    [{ debug: '' }],
    [{ debug: 'broker, network' }],
    [{ 'builtin.features': 'gzip,brotli' }],
    [{ 'compression.type': 'inherit' }],
    [{ 'batch.size': 0.5 }],
    [{ 'socket.timeout.ms': '1e4' }],
    [{ 'socket.keepalive.enable': undefined }],
    [{ 'broker.version.fallback': '0.7.1' }],
    [{ 'sasl.mechanism': 'PLAIN,GSSAPI' }],
    [{ ...login, 'sasl.mechanism': 'plain' }],
    [{ ...login, 'sasl.mechanism': 'SCRAM-SHA-384' }],
    [{ ...sasl, 'sasl.mechanism': 'PLAIN', 'sasl.username': 'a' }],
    [{ ...sasl, 'sasl.mechanism': 'SCRAM-SHA-512' }],
    [{ 'sasl.mechanism': 'unused' }],
    [{ 'ssl.keystore.location': 'a' }],
    [{ 'reconnect.backoff.ms': 20_000 }],
    [{ 'enable.idempotence': true, 'queue.buffering.backpressure.threshold': 2 }],
    [{ 'enable.idempotence': true, 'max.in.flight': 6 }],
    [{ 'transactional.id': 'a', 'enable.idempotence': false }],
    [{}, { partitioner: 'MURMUR2' }],
    [{}, { 'topic.acks': 'ALL' }],
    [{}, { 'sasl.username': 'a' }],
  ]),

  'settings of a consumer': starting('consumer', [
    [{ 'fetch.max.bytes': 100_000 }],
    [{ 'receive.message.max.bytes': 2_000_000 }],
    [{ 'receive.message.max.bytes': 2_000_000, 'queued.max.messages.kbytes': 1000 }],
    [{ 'reconnect.backoff.max.ms': 50 }],
    [{ 'partition.assignment.strategy': 'sticky' }],
    [{ 'partition.assignment.strategy': 'org.apache.kafka.clients.consumer.RangeAssignor' }],
    [{ 'group.protocol': 'consumer', 'group.protocol.type': 'consumer' }],
    [{ ...login, 'sasl.mechanism': 'AWS_MSK_IAM' }],
  ]),

  async 'settings of an admin client'({ Kafka, base, note }) {
    note(await tried(() => Kafka.AdminClient.create({ ...base, ...sasl, 'sasl.mechanism': 'PLAIN' })))
  },
}
