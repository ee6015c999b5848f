import { describe, expect, test } from 'vitest'
import { crc32c } from '../../../../../src/compression/crc32c.ts'
import { encodeEndTxnMarker } from '../../../../../src/protocol/control-records.ts'
import { readBatchHeader } from '../../../../../src/protocol/record-batch.ts'
import { assignOffsets } from '../../../../../src/protocol/record-batch-patch.ts'
import { selectRecords } from '../../../../../src/protocol/record-batch-selection.ts'
import { simCodecs } from '../../../../../src/sim/devices/sim-codecs.ts'
import { tombstonesWaitForReplicas } from '../../../../../src/sim/invariants/replicas/tombstones.ts'
import { finished } from '../../../../../src/world/steps.ts'
import { keyed } from '../../../../support/broker/cleaner-fixture.ts'
import { portableJobCodecs } from '../../../../support/broker/stored-batch.ts'
import { logName, orders } from '../judge.ts'
import { ReplicasJudge } from './replicas-judge.ts'

const keeps = (what: string) =>
  `S19: node 2 keeps offset 0 of orders-0 forever: the ${what} at 1 was removed before this replica fetched it`

/** Node 2 copies the first batch and falls out of sync. Node 1 commits all and cleans; node 2 then gets the last one. */
function copiedLate(batches: readonly Uint8Array[], cleanerKnowsOfLag = true, isOfDesign = false): ReplicasJudge {
  const judge = new ReplicasJudge([1, 2], undefined, false, isOfDesign)
  const append = (node: number, at: number) => {
    const batch = batches[at]!.slice()
    assignOffsets(batch, 0, at, 0)
    const endOffset = readBatchHeader(batch, 0).lastOffset + 1
    judge.event(node, { type: 'BatchAppended', partition: orders, baseOffset: at, endOffset, batch })
  }
  judge.leads(1, 0)
  judge.follows(2, 0)
  for (const at of batches.keys()) append(1, at)
  append(2, 0)
  judge.change({ isr: [1] })
  judge.high([1], batches.length)
  judge.event(1, { type: 'ImageApplied', endOffset: judge.state.endOffset - (cleanerKnowsOfLag ? 0 : 1), hash: '' })
  judge.event(1, { type: 'CleaningBegun', partition: orders, endOffset: batches.length - 1 })
  append(2, batches.length - 1)
  return judge
}

const missedOffsets = ({ model }: ReplicasJudge) =>
  model.releases().flatMap((release) => ('missed' in release ? release.missed.map(({ offset }) => offset) : []))

const log = (...batches: readonly string[]) => batches.map((records) => keyed(records))

describe('S19: a follower that copies a cleaned log', () => {
  test('must not miss the tombstone of a value that it has', () => {
    expect(copiedLate(log('a=1', 'a', 'b=1')).found('S19')).toEqual([keeps('tombstone')])
  })

  test('must not miss the marker of a transaction that it has', () => {
    const producer = { producerId: 7, producerEpoch: 0 }
    const marker = encodeEndTxnMarker({ ...producer, type: 'ABORT', coordinatorEpoch: 0, timestamp: 1 }, crc32c)
    const batches = [keyed('a=1', { ...producer, baseSequence: 0, isTransactional: true }), marker, keyed('b=1')]
    expect(copiedLate(batches).found('S19')).toEqual([keeps('marker')])
  })

  test.each([
    ['of a key that it never had', log('c=1', 'a', 'b=1')],
    ['that a later value replaces', log('a=1', 'a', 'a=2')],
    [
      'of a transaction that has no committed marker',
      [
        keyed('a=1'),
        keyed('a', { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true }),
        keyed('b=1'),
      ],
    ],
  ])('may miss a tombstone %s', (_name, batches) => {
    const judge = copiedLate(batches)
    expect([judge.found('S19'), missedOffsets(judge)]).toEqual([[], []])
  })

  test('must not miss a tombstone under a design, even if it counted as in sync', () => {
    expect(copiedLate(log('a=1', 'a', 'b=1'), false, true).found('S19')).toEqual([keeps('tombstone')])
  })

  test('excuses the history if the cleaner could not know of its lag', () => {
    const judge = copiedLate(log('a=1', 'a', 'b=1'), false)
    expect([judge.found('S19'), missedOffsets(judge)]).toEqual([[], [1]])
  })
})

describe('S19: a cleaning', () => {
  /** Node 1 has a tombstone with a delete horizon, and begins to clean its log. */
  function cleaning(isr: readonly number[], removesTombstones: boolean): ReplicasJudge {
    const judge = new ReplicasJudge([1, 2], [tombstonesWaitForReplicas])
    const selection = { keeps: () => true, isMarkerToGo: false, deleteHorizon: 5000 }
    const tombstone = finished(
      selectRecords(keyed('a'), 0, selection, { codecs: portableJobCodecs, crc32c: simCodecs.crc32c }),
    )!
    judge.leads(1, 0)
    judge.appendBatch(1, orders, tombstone)
    judge.filesOf(1).set(logName(orders, 0), tombstone)
    judge.change({ isr })
    judge.event(1, { type: 'CleaningBegun', partition: orders, endOffset: 1, removesTombstones })
    return judge
  }

  function finish(judge: ReplicasJudge, isKept: boolean): readonly string[] {
    if (!isKept) judge.filesOf(1).set(logName(orders, 0), new Uint8Array(0))
    judge.event(1, { type: 'LogCleaned', partition: orders, endOffset: 1 })
    return judge.found('S19')
  }

  test('removes tombstones only if all replicas are in sync', () => {
    expect(finish(cleaning([1, 2], true), false)).toEqual([])
    expect(finish(cleaning([1], false), true)).toEqual([])
    expect(finish(cleaning([1], false), false)).toEqual([expect.stringContaining('at 0 of orders-0 was removed while')])
  })

  test('does not begin to remove them while a replica is out of sync', () => {
    expect(cleaning([1], true).found('S19')).toEqual([expect.stringContaining('although a replica is out of sync')])
  })
})
