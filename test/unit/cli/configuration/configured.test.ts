import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { configured, type UpFlags } from '../../../../src/cli/configuration/configured.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-configured-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** A configuration file with this content. */
function file(content: string | Uint8Array): string {
  const path = join(folder, 'server.properties')
  writeFileSync(path, content)
  return path
}

const gathered = (flags: Partial<UpFlags>, variables: NodeJS.ProcessEnv = {}) =>
  configured({ set: {}, ...flags }, variables)

describe('settings of a broker', () => {
  it('come from options, which override variables, which override the file', () => {
    const config = file('num.partitions=1\nlog.retention.ms=1\nmin.insync.replicas=1\nnode.id=1')
    const variables = { KAFKA_NUM_PARTITIONS: '2', KAFKA_LOG_RETENTION_HOURS: '2', KAFKA_NODE_ID: '2' }
    const { set } = gathered({ config, env: true, nodeId: 3, set: { 'num.partitions': '3' } }, variables)
    expect(set).toEqual({
      'num.partitions': '3',
      'log.retention.hours': '2',
      'min.insync.replicas': '1',
      'node.id': '3',
    })
  })

  it('come from config providers, whose secrets are not needed for formatting', () => {
    const references = { 'node.id': 'ID', 'ssl.key.password': 'SECRET', 'of.another.program': 'UNSET' }
    const lines = Object.entries(references).map(([name, variable]) => `${name}=\${env:${variable}}`)
    const provider = 'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider'
    const flags = { config: file([...lines, provider].join('\n')), set: { 'config.providers': 'env' } }
    expect(gathered(flags, { ID: '7', SECRET: 'a' }).set).toEqual({ 'node.id': '7', 'ssl.key.password': 'a' })
    expect(() => gathered(flags, { ID: '7' })).toThrow(/line 2: cannot resolve .* SECRET is not set/)
    expect(configured(flags, { ID: '7' }, { checksSasl: false }).set['node.id']).toBe('7')
  })

  it.each([{ brokers: 3 }, { control: 0 }, { ui: true }])('keep super.users, but no credentials, with %j', (flags) => {
    const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
    onTestFinished(() => write.mockRestore())
    const { set } = gathered({ ...flags, set: { 'super.users': 'User:ANONYMOUS', 'ssl.key.password': 'a' } })
    expect(set).toEqual({ 'super.users': 'User:ANONYMOUS' })
    expect(write.mock.calls.join('')).toMatch(/ignoring credentials.*: ssl.key.password\n$/)
  })

  it('come from variables only if that is requested', () => {
    expect(gathered({}, { KAFKA_NUM_PARTITIONS: '2' }).set).toEqual({})
  })

  it('are refused with their source in the message', () => {
    expect(() => gathered({ config: file('\n# many\nnum.partitions=many') })).toThrow(
      'server.properties, line 3: Invalid value many for configuration num.partitions: it takes an integer',
    )
    expect(() => gathered({ env: true }, { KAFKA_NUM_PARTIONS: '3' })).toThrow(
      'KAFKA_NUM_PARTIONS: unknown setting num.partions; did you mean num.partitions?',
    )
    expect(() => gathered({ env: true }, { KAFKA_SSL_CLIENT_AUT: 'required' })).toThrow(
      'KAFKA_SSL_CLIENT_AUT: unknown setting ssl.client.aut; did you mean ssl.client.auth?',
    )
    expect(() => gathered({ set: { 'my.plugin': '1' } })).toThrow(/^unknown setting my\.plugin$/)
  })

  it('that are for other programs are skipped in files and variables', () => {
    const config = file('my.plugin.endpoint=here\nnum.partitions=3')
    expect(gathered({ config, env: true }, { KAFKA_OUR_TEAM: 'blue' }).set).toEqual({ 'num.partitions': '3' })
  })

  it('that are about one node are skipped for a cluster', () => {
    const config = file('node.id=7\nprocess.roles=broker,controller\nnum.partitions=3')
    expect(gathered({ config, brokers: 3 }).set).toEqual({ 'num.partitions': '3' })
  })
})

/** The lines of the message with which the start fails. */
function refusal(flags: Partial<UpFlags>, variables: NodeJS.ProcessEnv = {}): readonly unknown[] {
  try {
    gathered(flags, variables)
  } catch (error) {
    return (error as Error).message.split('\n').map((line) => line.trim())
  }
  return []
}

/** What a successful start logs. */
function logged(flags: Partial<UpFlags>, given: NodeJS.ProcessEnv): string {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  onTestFinished(() => write.mockRestore())
  gathered({ env: true, ...flags }, given)
  return write.mock.calls.join('')
}

describe('problems of the settings', () => {
  it('are all reported at once, with their places and the root cause first', () => {
    const lines = [
      ...['num.partitions=many', 'ssl.provider=Conscrypt', 'log.retention.hours=week', 'log.dirs=a,b'],
      ...['listeners=SASL_PLAINTEXT://:9092', 'authoriser.class.name=a', 'controller.quorum.voters=7@a:9093'],
    ]
    const starts = [
      'the settings have 9 problems:',
      'server.properties, line 4: a node has one data directory',
      'server.properties, line 2: ssl.provider cannot be set',
      'KAFKA_CREATE_TOPICS: a:0 is not a valid topic',
      'server.properties, line 3: Invalid value week',
      'server.properties, line 1: Invalid value many',
      'server.properties, line 6: unknown setting authoriser.class.name',
      'server.properties, line 7: node 1 is a controller, but controller.quorum.voters lists only 7',
      'server.properties, line 5: listeners has no CONTROLLER',
      'brokers connect to each other through the listener PLAINTEXT, which is not advertised',
    ]
    const reported = refusal({ config: file(lines.join('\n')), env: true }, { KAFKA_CREATE_TOPICS: 'a:0' })
    expect(reported).toEqual(starts.map((start) => expect.stringContaining(start)))
  })

  it('do not include conflicts with the default of an invalid value', () => {
    const set = { 'node.id': 'two', 'controller.quorum.voters': '2@a:9093' }
    expect(refusal({ set })).toEqual([expect.stringMatching(/^Invalid value two/)])
    const session = { 'group.consumer.session.timeout.ms': '4000', 'group.consumer.heartbeat.interval.ms': '1s' }
    expect(refusal({ set: session })).toEqual([expect.stringMatching(/^Invalid value 1s/)])
  })

  it.each([
    ['"3"', 'the quotes are part of the value'],
    ['3 # for orders', 'the comment is part of the value'],
    ['', 'the value is empty'],
  ])('explain the value %j', (value, hint) => {
    expect(refusal({ config: file(`num.partitions=${value}`) })).toEqual([expect.stringContaining(hint)])
  })

  it('are warnings if quotes or a comment leave the value valid', () => {
    const lines = logged({ config: file('log.dirs=data # fast disk') }, { CLUSTER_ID: '"abc"' })
    expect(lines).toMatch(/warn server\.properties, line 1: the comment is part.*warn CLUSTER_ID: the quotes are part/s)
  })

  it('are warnings if a Windows path has lost its backslashes', () => {
    expect(logged({ config: file('log.dirs=C:\\kafka\\data') }, {})).toContain('line 1: a single backslash in a path')
  })

  it.each(['constructor', 'toString', '__proto__'])('include the unknown name %s', (name) => {
    expect(refusal({ set: { [name]: '1' } })).toEqual([`unknown setting ${name}`])
  })
})

describe('the variables of a broker under ZooKeeper', () => {
  const variables = {
    KAFKA_BROKER_ID: '2',
    KAFKA_ZOOKEEPER_CONNECT: 'zookeeper:2181',
    KAFKA_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT',
  }
  const replicated = { ...variables, KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '3' }

  it('start a single broker, with a warning that says how to form a cluster', () => {
    expect(logged({}, variables)).toMatch(/ warn .*runs as a cluster of its own.*same controller\.quorum\.voters/)
  })

  it('are refused if they show that other brokers are expected', () => {
    expect(refusal({ env: true }, replicated)).toEqual([
      expect.stringMatching(/^KAFKA_ZOOKEEPER_CONNECT: .*offsets\.topic\.replication\.factor=3 needs them\. To form/),
    ])
  })

  it('are accepted once that advice is followed', () => {
    const followed = {
      ...replicated,
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@one:9093,2@two:9093,3@three:9093',
      KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    }
    expect(logged({}, followed)).not.toContain('ZooKeeper')
    expect(logged({ brokers: 3 }, replicated)).not.toContain('ZooKeeper')
  })
})

describe('the directory', () => {
  it.each([
    ['log.dirs=a', undefined, 'a'],
    ['log.dir=a', undefined, 'a'],
    ['log.dirs=a\nlog.dir=b', undefined, 'a'],
    ['log.dirs=a, ./a\nmetadata.log.dir=a', undefined, 'a'],
    ['log.dirs=a,b', 'c', 'c'],
    ['log.dirs=', undefined, './samsa-data'],
  ])('is, with %j and --dir %s, %s', (content, dir, expected) => {
    const options = gathered({ config: file(content), ...(dir === undefined ? {} : { dir }) })
    expect([options.dir, options.set]).toEqual([expected, {}])
  })

  it('must be a single one', () => {
    const several = /^server\.properties, line 1: a node has one data directory, but the settings name 2/
    expect(() => gathered({ config: file('log.dirs=a,b') })).toThrow(several)
    expect(() => gathered({ config: file('log.dirs=a\nmetadata.log.dir=b') })).toThrow(several)
  })
})

describe('variables of container images', () => {
  it('are settings by the rules of the images', () => {
    const variables = {
      KAFKA_NUM_PARTITIONS: '3',
      KAFKA_CFG_MIN_INSYNC_REPLICAS: '1',
      KAFKA_MY___PLUGIN__KEY: '1',
      PATH: '/bin',
      KAFKA: 'x',
      kafka_num_partitions: '9',
    }
    expect(gathered({ env: true }, variables).set).toEqual({ 'num.partitions': '3', 'min.insync.replicas': '1' })
  })

  it('that Kafka ignores are logged, with the name that they may mean', () => {
    const lines = logged({}, { KAFKA_NUM_IO_THREDS: '3', KAFKA_LISTENER_NAME_A_SECURITY_PROTOCOL: 'SSL' })
    expect(lines).toMatch(/warn KAFKA_NUM_IO_THREDS: ignoring .*did you mean num\.io\.threads\?/)
    expect(lines).toContain('ignoring unknown settings: listener.name.a.security.protocol')
  })

  it('imply the listeners that they advertise, on loopback unless a host is given', () => {
    const variables = {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://a:29092, HOST://b:9092,',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'PLAINTEXT:PLAINTEXT,HOST:PLAINTEXT,',
    }
    expect(gathered({ env: true }, variables).set['listeners']).toBe(
      'PLAINTEXT://127.0.0.1:29092,HOST://127.0.0.1:9092',
    )
    expect(gathered({ env: true, host: '::1' }, variables).set['listeners']).toBe(
      'PLAINTEXT://[::1]:29092,HOST://[::1]:9092',
    )
  })

  it.each([
    ['KAFKA_SASL_JAAS_CONFIG', 'M required \\\n  a="b";', 'M required a="b";'],
    ['KAFKA_SASL_JAAS_CONFIG', 'M required \\ a=\\"b\\";', 'M required  a="b";'],
    ['KAFKA_SASL_JAAS_CONFIG', 'M required a="b\\"c";', 'M required a="b\\"c";'],
    ['KAFKA_SSL_KEYSTORE_KEY', '-----BEGIN A-----\\nb', '-----BEGIN A-----\nb'],
    ['KAFKA_SSL_KEYSTORE_LOCATION', 'C:\\new\\store', 'C:\\new\\store'],
  ])('may have the escapes of a properties file: %s=%j', (name, value, expected) => {
    expect(Object.values(gathered({ env: true }, { [name]: value }).set)).toEqual([expected])
  })

  it('that are for the image are not settings', () => {
    const variables = {
      KAFKA_HEAP_OPTS: '-Xmx1g',
      KAFKA_OPTS: '-Dx=y',
      KAFKA_LOG4J_ROOT_LOGLEVEL: 'WARN',
      KAFKA_JMX_PORT: '9101',
      KAFKA_PORT: 'tcp://10.0.0.1:9092',
      KAFKA_PORT_9092_TCP_ADDR: '10.0.0.1',
      KAFKA_SERVICE_HOST: '10.0.0.1',
      CLUSTER_ID: 'MkU3OEVBNTcwNTJENDM2Qg',
    }
    expect(gathered({ env: true }, variables)).toMatchObject({ clusterId: 'MkU3OEVBNTcwNTJENDM2Qg', set: {} })
    expect(gathered({ env: true }, { CLUSTER_ID: 'abc \r' })).toMatchObject({ clusterId: 'abc' })
    expect(gathered({ env: true, clusterId: 'other' }, variables)).toMatchObject({ clusterId: 'other' })
  })
})

describe('topics', () => {
  it('come from a variable and from options, which override it', () => {
    const variables = { KAFKA_CREATE_TOPICS: 'orders:3:1, bills:1:1:compact,\nnotes' }
    const { topic } = gathered({ env: true, topic: { orders: { partitions: 5 } } }, variables)
    const bills = { partitions: 1, replicationFactor: 1, configs: { 'cleanup.policy': 'compact' } }
    expect(topic).toEqual({ orders: { partitions: 5 }, bills, notes: {} })
  })

  it('are not for a node that is controller only', () => {
    const set = { 'process.roles': 'controller' }
    expect(() => gathered({ set, topic: { orders: {} } })).toThrow(
      /controller-only node cannot create topics; create orders/,
    )
  })

  it('that are invalid are refused', () => {
    expect(() => gathered({ env: true }, { KAFKA_CREATE_TOPICS: 'orders:0:1' })).toThrow(
      /^KAFKA_CREATE_TOPICS: orders:0:1 is not a valid topic\. It takes NAME/,
    )
  })
})

describe('a configuration file', () => {
  const text = '# für uns\r\nnum.partitions : 3\r\nbroker.rack = Zürich\r\n'
  const utf16 = Buffer.from(text, 'utf16le')
  it.each([
    ['UTF-8', Buffer.from(text)],
    ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
    ['ISO-8859-1', Buffer.from(text, 'latin1')],
    ['UTF-16 of Windows, with a mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16 of Windows', utf16],
    ['UTF-16 of the other byte order, with a mark', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
    ['UTF-16 of the other byte order', Buffer.from(utf16).swap16()],
  ])('is read in %s', (_, bytes) => {
    expect(gathered({ config: file(bytes) }).set).toEqual({ 'num.partitions': '3', 'broker.rack': 'Zürich' })
  })

  it('that has no broker settings is refused', () => {
    const compose =
      'services:\n  broker:\n    image: apache/kafka:4.2.0\n    environment:\n      KAFKA_NUM_PARTITIONS: 3\n'
    expect(() => gathered({ config: file(compose) })).toThrow(/has no broker settings \(services, broker, image\)/)
  })

  it('that has variables, or is far too long, is refused', () => {
    expect(() => gathered({ config: file('KAFKA_NODE_ID=1\nexport KAFKA_A=1') })).toThrow('pass --env instead')
    const long = Array.from({ length: 1001 }, (_, index) => `name${index}=1`).join('\n')
    expect(() => gathered({ config: file(long) })).toThrow('has more than 1000 settings')
  })

  it('that cannot be read says why', () => {
    expect(() => gathered({ config: 'nowhere.properties' })).toThrow(/^cannot read nowhere\.properties: .*no such file/)
    expect(() => gathered({ config: file('log.dirs=C:\\users\\me') })).toThrow(
      'server.properties, line 1: \\u takes four hexadecimal digits; write a literal backslash as \\\\',
    )
  })
})
