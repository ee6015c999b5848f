/** Requests that write to a broker's replicas. Only scratch topics get valid ones. */

import { apis } from '../../protocol/apis.ts'
import { type BatchInput, encodeBatch } from '../../protocol/record-batch-encode.ts'
import { getOrInsert } from '../../world/maps.ts'
import { encodeKey } from '../actor/record-content.ts'
import type { Inspect, Inspection, Target } from './inspection.ts'

/** Far above any id that the controller allocates in a run. */
const FIRST_PRODUCER_ID = 2 ** 40

export const replicaWrites: Readonly<Record<string, Inspect>> = {
  Produce: (at) => (at.scratchTopics.length === 0 || at.dice.oneIn(3) ? produceInvalid(at) : produceSequences(at)),
  DeleteRecords: (at) => {
    const isScratch = at.scratchTopics.length > 0 && at.dice.oneIn(2)
    const { topic, index, node } = at.target(isScratch ? at.scratchTopics : undefined)
    const offset = at.dice.pick(isScratch ? [-1, 1, 3, 8] : [0, -2, 1_000_000])
    const topics = [{ name: topic, partitions: [{ partitionIndex: index, offset }] }]
    return at.send(apis.deleteRecords, () => ({ topics, timeoutMs: 500 }), node)
  },
  InitProducerId: (at) =>
    at.send(apis.initProducerId, (version) => ({
      transactionalId: at.dice.mostly<string | null>(null, ['transactional']),
      transactionTimeoutMs: 1000,
      ...(version < 3 ? {} : { producerId: at.dice.pick([-1, 5]), producerEpoch: at.dice.pick([-1, 0]) }),
    })),
}

/** A request that every topic must refuse. */
function produceInvalid(at: Inspection): Promise<unknown> {
  const batch = batchOf(at, {})
  const damaged = batch.map((byte, index) => (index === batch.length - 2 ? byte ^ 1 : byte))
  const { acks = 1, records } = at.dice.pick<{ readonly acks?: number; readonly records: Uint8Array | null }>([
    { acks: 2, records: batch },
    { records: damaged },
    { records: null },
    { records: batch.subarray(0, batch.length - 1) },
    { records: Uint8Array.from([...batch, ...batch]) },
    { records: batchOf(at, { baseOffset: 5 }) },
  ])
  return produce(at, at.target(), acks, records)
}

/** Batches of a new idempotent producer that repeats and skips sequence numbers, and changes its epoch. */
async function produceSequences(at: Inspection): Promise<void> {
  const { dice } = at
  const target = at.target(at.scratchTopics)
  const producerId = FIRST_PRODUCER_ID + dice.below(2 ** 30)
  const sent = new Map<string, Uint8Array>()
  let epoch = 1
  let sequence = 0
  for (let count = 2 + dice.below(8); count > 0; count--) {
    const [producerEpoch, baseSequence] = dice.mostly(
      [epoch, sequence],
      [
        [epoch, dice.below(sequence + 1)],
        [epoch, sequence + 1],
        [epoch - 1, 0],
        [epoch + 1, 0],
        [epoch + 1, 1],
      ] as const,
      3,
    )
    const key = `${producerEpoch}/${baseSequence}`
    const batch = getOrInsert(sent, key, () => batchOf(at, { producerId, producerEpoch, baseSequence }))
    const code = (await produce(at, target, -1, batch))?.responses[0]?.partitionResponses[0]?.errorCode
    // After an unknown outcome, a later batch could overtake this one.
    if (code === undefined) return
    if (code === 0 && (producerEpoch > epoch || baseSequence >= sequence)) {
      epoch = producerEpoch
      sequence = baseSequence + 1
    }
  }
}

export function produce(
  at: Inspection,
  { topic, topicId, index, node }: Target,
  acks: number,
  records: Uint8Array | null,
) {
  const topicData = [{ name: topic, topicId, partitionData: [{ index, records }] }]
  return at.send(apis.produce, () => ({ acks, timeoutMs: 500, topicData }), node)
}

/** A batch of one record, which may be too large, too old, too new, or lack a key. */
function batchOf({ dice, world }: Inspection, fields: Partial<BatchInput>): Uint8Array {
  const record = {
    timestamp: world.clock.wallMs() + dice.mostly(0, [-100_000, 10_000_000_000], 8),
    key: dice.oneIn(8) ? null : encodeKey(`key-${dice.below(3)}`),
    value: new Uint8Array(dice.mostly(10, [900], 6)).fill(dice.below(256)),
  }
  return encodeBatch({ baseOffset: 0, records: [record], ...fields }, world.codecs.crc32c)
}
