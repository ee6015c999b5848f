import { expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { ObservedCluster } from '../../../../src/properties/fixtures/observed-cluster.ts'
import { encodeBatch } from '../../../../src/protocol/record-batch-encode.ts'
import { parseUuid } from '../../../../src/protocol/uuid.ts'
import { checkpointsFollowOutput } from '../../../../src/sim/programs/processors/checkpoints-follow-output.ts'
import { checkOutputOnce } from '../../../../src/sim/programs/processors/invariants.ts'
import { writersAreFenced } from '../../../../src/sim/programs/registry/writers-are-fenced.ts'

const topicId = parseUuid('qbuXg9PTauJKI-DL-Nsqww')!
const utf8 = (text: string) => new TextEncoder().encode(text)

function lead(cluster: ObservedCluster, partition: string): void {
  cluster.trace(1, { type: 'ReplicaRoleChanged', partition, topicId, role: 'leader', leaderEpoch: 0, highWatermark: 0 })
}

/** The violations after these producers have appended one batch each, in this order. */
function violationsAfter(producerIds: readonly number[]): readonly string[] {
  const cluster = new ObservedCluster({ invariants: [writersAreFenced] })
  const partition = '_schemas-0'
  lead(cluster, partition)
  for (const [baseOffset, producerId] of producerIds.entries()) {
    const baseSequence = producerIds.slice(0, baseOffset).filter((id) => id === producerId).length
    const records = [{ timestamp: 1, key: null, value: null }]
    const batch = encodeBatch({ baseOffset, producerId, producerEpoch: 0, baseSequence, records }, crc32c)
    cluster.appendBatch(1, partition, batch)
  }
  return cluster.violations
}

test('a registry writer may write until its successor has taken over', () => {
  expect(violationsAfter([1, 1, 2, 1, 2, 2])).toEqual([])
})

test('a write after the takeover is a violation', () => {
  expect(violationsAfter([1, 1, 2, 2, 1])).toEqual([
    expect.stringContaining('a write of producer 1 is appended at offset 4, although producer 2 took over at offset 3'),
  ])
})

test.each([
  ['output checkpoint output', []],
  [
    'checkpoint output',
    [expect.stringContaining('offset 4 of stream-input-0 is first written after the checkpoint at 5')],
  ],
])('a processor writes: %s', (writes, violations) => {
  const cluster = new ObservedCluster({ invariants: [checkpointsFollowOutput] })
  const output = 'stream-output-0'
  const changelog = 'processors-stream-input-changelog-0'
  for (const partition of [output, changelog]) lead(cluster, partition)
  const headers = [{ key: 'samsa.source', value: utf8('stream-input:0:4:0') }]
  const records = [{ timestamp: 1, key: utf8('["checkpoint",0,5]'), value: utf8('[]'), headers }]
  for (const [baseOffset, write] of writes.split(' ').entries()) {
    cluster.appendBatch(1, write === 'output' ? output : changelog, encodeBatch({ baseOffset, records }, crc32c))
  }
  expect(cluster.violations).toEqual(violations)
})

test.for([
  [[3, 4], undefined],
  [[3, 4, 3], 'committed at offset 0 of stream-output-0 and again at offset 2'],
  [[4, 3], 'after a result of input offset 4'],
] as const)('an exactly-once processor commits the results of the input offsets %j', ([inputOffsets, violation]) => {
  const output = inputOffsets.map((inputOffset, offset) => {
    const headers = [{ key: 'samsa.source', value: utf8(`stream-input:0:${inputOffset}:0`) }]
    return { topic: 'stream-output', partition: 0, offset, headers }
  })
  const check = () => checkOutputOnce(0, output)
  if (violation === undefined) expect(check).not.toThrow()
  else expect(check).toThrow(violation)
})
