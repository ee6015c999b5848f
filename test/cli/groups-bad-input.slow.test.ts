/** What a broker's consumer groups must not take, from clients or from the disk: a clear error each, nothing lost, other groups go on. */

import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { afterEach, expect, test } from 'vitest'
import { partitionOfId } from '../../src/broker/coordinator/partition-of-id.ts'
import { Client } from '../../src/client/client.ts'
import { type Api, apis } from '../../src/protocol/apis.ts'
import { errorName } from '../../src/protocol/errors.ts'
import { decodeResponse, encodeRequest } from '../../src/protocol/headers.ts'
import type { Decoded, Encodable, Message } from '../../src/protocol/schema.ts'
import { Writer } from '../../src/protocol/writer.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { type Samsa, samsaInTests } from '../support/processes/samsa.ts'
import { TwinConnection } from '../support/protocol/connection.ts'

const { start, path } = samsaInTests()
/** Of the offsets topic; `shop` and `billing` are in different ones. */
const PARTITIONS = 2

const world = createRealWorld({
  directory: 'memory',
  onHalt: (reason) => {
    throw reason
  },
})
const clients: Client[] = []
afterEach(() => {
  for (const client of clients.splice(0)) client.close()
})

interface Node {
  readonly samsa: Samsa
  readonly client: Client
  readonly port: number
}

async function startNode(): Promise<Node> {
  const sets = ['--set', `offsets.topic.num.partitions=${PARTITIONS}`, '--set', 'group.initial.rebalance.delay.ms=0']
  const samsa = start(['up', '--port', '0', '--dir', 'data', ...sets])
  const port = Number((await samsa.says(/^ready 127\.0\.0\.1:(\d+)$/m))[1])
  const bootstrap = [{ host: '127.0.0.1', port }]
  const client = new Client(world, { bootstrap, clientId: 'bad-input', defaultApiTimeoutMs: 2000 })
  clients.push(client)
  return { samsa, client, port }
}

async function stopped({ samsa, client }: Node): Promise<void> {
  client.close()
  await samsa.stop()
}

async function commit({ client }: Node, group: string, offset: number): Promise<void> {
  const outcome = await client.setCommittedOffsets(group, [{ topic: 'orders', partition: 0, offset }])
  expect(outcome.kind).toBe('ok')
}

/** What a group has committed, or why nobody tells. */
async function committed({ client }: Node, group: string): Promise<number | string | undefined> {
  const outcome = await client.committedOffsets(group)
  return outcome.kind === 'ok' ? outcome.value[0]?.offset : outcome.error
}

test('a damaged partition of the offsets topic affects only its own groups, and the log says what to do', async () => {
  const before = await startNode()
  await before.client.createTopics([{ name: 'orders', numPartitions: 1 }])
  for (const offset of [1, 2, 3]) for (const group of ['shop', 'billing']) await commit(before, group, offset)
  await stopped(before)
  const directory = path(`data/__consumer_offsets-${partitionOfId('shop', PARTITIONS)}`)
  const log = `${directory}/00000000000000000000.log`
  const bytes = readFileSync(log)
  const flipped = Buffer.from(bytes)
  flipped[flipped.length - 5]! ^= 1
  writeFileSync(log, flipped)

  const beside = await startNode()
  expect(await committed(beside, 'shop')).toBe('API_TIMED_OUT')
  expect(await committed(beside, 'billing')).toBe(3)
  await commit(beside, 'billing', 4)
  expect(beside.samsa.stderr).toMatch(/__consumer_offsets-\d cannot be loaded.*offset 2 cannot be read/)
  expect(beside.samsa.stderr).toContain('stop this broker, remove that directory and start the broker again')
  await stopped(beside)
  expect(readFileSync(log)).toEqual(flipped)

  rmSync(directory, { recursive: true })
  const mended = await startNode()
  expect(await committed(mended, 'shop')).toBe(undefined)
  await commit(mended, 'shop', 3)
  expect([await committed(mended, 'shop'), await committed(mended, 'billing')]).toEqual([3, 4])
})

test('invalid commits are each refused with their error, and the committed offsets stay', async () => {
  const node = await startNode()
  await node.client.createTopics([
    { name: 'orders', numPartitions: 1 },
    { name: 'gone', numPartitions: 1 },
  ])
  await commit(node, 'billing', 1)
  const connection = new TwinConnection(node.port)
  const join = {
    groupId: 'shop',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: new Uint8Array(0) }],
  }
  const times = { sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 }
  const { memberId } = await ask(connection, apis.joinGroup, 3, { ...join, ...times, memberId: '' })
  await ask(connection, apis.syncGroup, 3, { groupId: 'shop', generationId: 1, memberId, assignments: [] })
  const commitAs = async (generationIdOrMemberEpoch: number, name = 'orders'): Promise<string> => {
    const topics = [{ name, partitions: [{ partitionIndex: 0, committedOffset: 5, committedMetadata: '' }] }]
    const request = { groupId: 'shop', generationIdOrMemberEpoch, memberId, topics }
    return errorName((await ask(connection, apis.offsetCommit, 9, request)).topics[0]!.partitions[0]!.errorCode)
  }
  expect(await commitAs(1)).toBe('NONE')
  await ask(connection, apis.joinGroup, 3, { ...join, ...times, memberId })
  await ask(connection, apis.syncGroup, 3, { groupId: 'shop', generationId: 2, memberId, assignments: [] })
  expect(await commitAs(1)).toBe('ILLEGAL_GENERATION')
  await node.client.deleteTopics(['gone'])
  expect(await commitAs(2, 'gone')).toBe('UNKNOWN_TOPIC_OR_PARTITION')

  expect(await connection.ask(commitWithNote(10_000_000))).toBe('closed')
  await expect.poll(() => node.samsa.stderr).toMatch(/connection of someone closed: malformed OffsetCommit request/)
  expect([await committed(node, 'shop'), await committed(node, 'billing')]).toEqual([5, 1])
})

async function ask<Request extends Message, Response extends Message>(
  connection: TwinConnection,
  api: Api<Request, Response>,
  version: number,
  body: Encodable<Request>,
): Promise<Decoded<Response>> {
  const reply = await connection.ask(encodeRequest(api, version, 1, 'someone', body))
  if (typeof reply === 'string') throw new Error(`${api.name}: ${reply}`)
  return decodeResponse(api, version, reply).body
}

/** A frame that no encoder would make: a text may have 32 767 bytes. */
function commitWithNote(length: number): Buffer {
  const mark = 'what the note takes the place of'
  const partitions = [{ partitionIndex: 0, committedOffset: 7, committedMetadata: mark }]
  const request = { groupId: 'shop', memberId: '', topics: [{ name: 'orders', partitions }] }
  const frame = Buffer.from(encodeRequest(apis.offsetCommit, 9, 1, 'someone', request))
  const at = frame.indexOf(mark)
  const size = new Writer({ splits: false })
  size.unsignedVarint(length + 1)
  const long = Buffer.concat([
    frame.subarray(0, at - 1),
    size.whole(),
    Buffer.alloc(length, 'x'),
    frame.subarray(at + mark.length),
  ])
  long.writeInt32BE(long.length - 4, 0)
  return long
}
