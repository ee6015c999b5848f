/** The table of odd compressed streams is true of Apache Kafka, and other programs read whatever samsa stores of them. */

import { expect, it } from 'vitest'
import { errorCode } from '../../src/protocol/errors.ts'
import { apacheKafka, isInstalled, output } from '../support/processes/commands.ts'
import { TwinConnection } from '../support/protocol/connection.ts'
import { oddStreams } from '../support/protocol/odd-streams.ts'
import { produceTo } from '../support/protocol/requests.ts'
import { startApache } from './apache-broker.ts'
import { inTests } from './real-broker.ts'

const { folder, start, afterwards } = inTests()
const values = oddStreams.filter(({ fate }) => fate === 'stored' || fate === 'rewritten').map(({ value }) => value)

/** Returns the names of the streams that the broker accepts. */
async function accepted(port: number): Promise<string[]> {
  const connection = new TwinConnection(port)
  afterwards(() => connection.close())
  await expect
    .poll(() => produceTo(connection, 'odd', [oddStreams.find(({ fate }) => fate === 'invalid')!.batch]))
    .not.toContainEqual(expect.toBeOneOf([errorCode.UNKNOWN_TOPIC_OR_PARTITION, errorCode.NOT_LEADER_OR_FOLLOWER]))
  const names: string[] = []
  for (const { name, batch } of oddStreams) {
    const [code] = await produceTo(connection, 'odd', [batch])
    if (code === errorCode.NONE) names.push(name)
  }
  return names
}

async function samsaWithStreams(): Promise<string> {
  const { address, broker, client } = await start(folder())
  await client.createTopics([{ name: 'odd', numPartitions: 1 }])
  expect(await accepted(broker.address.port)).toHaveLength(values.length)
  return address
}

it.skipIf(apacheKafka === undefined)(
  'Apache Kafka refuses exactly the flawed and the invalid streams (needs SAMSA_APACHE_KAFKA)',
  async () => {
    const apache = await startApache(folder(), afterwards)
    await apache.tool('topics', '--create', '--topic', 'odd', '--partitions', '1')
    const expected = oddStreams.filter(({ fate }) => fate !== 'flawed' && fate !== 'invalid').map(({ name }) => name)
    expect(await accepted(apache.port)).toEqual(expected)
  },
)

it.skipIf(apacheKafka === undefined)(
  'Java’s consumer reads every stream that samsa has accepted (needs SAMSA_APACHE_KAFKA)',
  async () => {
    const args = ['--bootstrap-server', await samsaWithStreams(), '--topic', 'odd', '--partition', '0', '--offset', '0']
    const read = await output(apacheKafka!, ['console-consumer', ...args, '--max-messages', `${values.length}`])
    expect(read.trimEnd().split('\n').slice(-values.length)).toEqual(values)
  },
)

it.skipIf(!isInstalled('kcat'))(
  'kcat reads every stream that samsa has accepted (skipped where it is not installed)',
  async () => {
    const read = await output('kcat', [
      '-b',
      await samsaWithStreams(),
      '-C',
      '-t',
      'odd',
      '-e',
      '-q',
      '-X',
      'check.crcs=true',
    ])
    expect(read.trimEnd().split('\n')).toEqual(values)
  },
)
