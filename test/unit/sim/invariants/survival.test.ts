import { describe, expect, test } from 'vitest'
import { crc32c } from '../../../../src/compression/crc32c.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { encodeMetadataRecord, type MetadataRecordInput } from '../../../../src/protocol/metadata-records/table.ts'
import { emptiedBatch } from '../../../../src/protocol/record-batch-selection.ts'
import type { Uuid } from '../../../../src/protocol/uuid.ts'
import { acknowledgedRecordsSurvive } from '../../../../src/sim/invariants/records/acknowledged-records-survive.ts'
import { batch, Judge, orders, safe } from './judge.ts'
import { ReplicasJudge } from './replicas/replicas-judge.ts'

const METADATA = '__cluster_metadata-0'
const S1 = 'S1 acknowledged records survive'
const uuid = 'qbuXg9PTauJKI-DL-Nsqww' as Uuid

/** Six records in three batches, flushed to 2, answered to 3. */
function written(partition = orders): Judge {
  const judge = new Judge()
  judge.append(batch({ at: 0, count: 2 }), partition)
  judge.append(batch({ at: 2 }), partition)
  judge.append(batch({ at: 3, count: 3 }), partition)
  judge.flushed(2, partition)
  judge.replica(partition).exposedEnd = 3
  return judge
}

describe('S1: a log that is loaded again', () => {
  const loadedAfter = (how: Parameters<Judge['restart']>[0], endOffset: number, partition = orders) => {
    const judge = written(partition)
    judge.restart(how)
    judge.loaded(endOffset, { partition })
    return judge.broken
  }

  test('is whole after a process kill and after a clean stop', () => {
    expect([loadedAfter('process-kill', 6), loadedAfter('clean', 6)]).toEqual([[], []])
    expect(loadedAfter('process-kill', 3)).toEqual([
      `${S1}: the log end offset of orders-0 fell from 6 to 3 in a restart, although the broker was only killed`,
    ])
    expect(loadedAfter('clean', 3)[0]).toContain('though the broker was stopped cleanly')
  })

  test.each([
    [0, [expect.stringContaining('fell from 6 to 3')]],
    [2, []],
  ])(
    'may be shorter after flips in both checkpoints only if it has deleted records: from %i',
    (startOffset, broken) => {
      const judge = written()
      judge.replica().startOffset = startOffset
      for (const file of ['log-start-offset-checkpoint', 'recovery-point-offset-checkpoint'])
        judge.corrupted(file, 0, true)
      judge.restart('process-kill')
      judge.loaded(3)
      expect(judge.broken).toEqual(broken)
    },
  )

  test('holds at least the flushed records after a power loss or a failed sync', () => {
    expect([loadedAfter('power-loss', 2), loadedAfter('failed-sync', 2)]).toEqual([[], []])
    expect(loadedAfter('power-loss', 0)).toEqual([
      `${S1}: the log end offset of orders-0 fell from 6 to 0 in a restart, although it was flushed up to 2`,
    ])
    expect(loadedAfter('failed-sync', 0)).toHaveLength(1)
  })

  test('holds the acknowledged records after a power loss, if the topic must flush first', () => {
    expect(loadedAfter('power-loss', 3, safe)).toEqual([])
    expect(loadedAfter('power-loss', 2, safe)).toEqual([
      `${S1}: the log end offset of safe-0 fell from 6 to 2 in a restart, although records up to 3 were acknowledged on a topic that must flush first`,
    ])
  })

  test('may be lost with its directory only if it was not durable, even if it is written to again during the start', () => {
    const rewritten = (how: Parameters<Judge['restart']>[0], partition = orders) => {
      const judge = new Judge()
      judge.append(batch({ at: 0, count: 2 }), partition)
      judge.event({ type: 'HighWatermarkMoved', partition, highWatermark: 2 })
      judge.replica(partition).exposedEnd = 2
      judge.restart(how)
      judge.files.clear()
      judge.append(batch({ at: 0 }), partition)
      judge.event({ type: 'HighWatermarkMoved', partition, highWatermark: 1 })
      judge.ready()
      return judge
    }
    expect(rewritten('power-loss').broken).toEqual([])
    expect(rewritten('power-loss').replica()).toMatchObject({ endOffset: 1, epochsLost: new Set([0]) })
    expect(rewritten('process-kill').broken).toEqual([
      `${S1}: the log end offset of orders-0 fell from 2 to 0 in a restart, although the broker was only killed`,
    ])
    const answered = expect.stringMatching(
      /^S1 .* although records up to 2 were acknowledged on a topic that must flush first$/,
    )
    expect(rewritten('power-loss', safe).broken).toContainEqual(answered)
  })

  test('begins no later than it did', () => {
    const judge = written()
    judge.restart('power-loss')
    judge.loaded(6, { startOffset: 2 })
    expect(judge.broken).toEqual([`${S1}: orders-0 had log start offset 0 before the restart and 2 after it`])
  })

  test('of metadata may end earlier or begin later than before, if a snapshot covers the missing records', () => {
    const judge = written(METADATA)
    judge.flushed(6, METADATA)
    const reload = (endOffset: number, startOffset: number) => {
      judge.restart('power-loss')
      judge.loaded(endOffset, { partition: METADATA, startOffset })
      return judge.broken.splice(0)
    }
    judge.files.set(`${METADATA}/00000000000000000006-0000000001.checkpoint`, new Uint8Array(0))
    expect([reload(2, 0), reload(6, 6)]).toEqual([[], []])
    expect(judge.replica(METADATA)).toMatchObject({ startOffset: 6, endOffset: 6 })
    judge.append(batch({ at: 6, leaderEpoch: 1 }), METADATA)
    judge.flushed(7, METADATA)
    expect(reload(6, 6)[0]).toContain(
      'S1 acknowledged records survive: the log end offset of __cluster_metadata-0 fell from 7 to 6 in a restart, although it was flushed up to 7',
    )
    judge.files.clear()
    expect(reload(0, 0)[0]).toContain(
      'S1 acknowledged records survive: the log end offset of __cluster_metadata-0 fell from 6 to 0 in a restart, although it was flushed up to 6',
    )
    judge.append(batch({ at: 0, count: 3, leaderEpoch: 2 }), METADATA)
    judge.flushed(3, METADATA)
    expect(reload(3, 3)[0]).toContain(
      'S1 acknowledged records survive: __cluster_metadata-0 had log start offset 0 before the restart and 3 after it',
    )
  })

  test('of metadata may be trimmed to a snapshot without persisting its start offset', () => {
    const judge = written(METADATA)
    judge.event({ type: 'LogStartMoved', partition: METADATA, startOffset: 3 })
    judge.restart('clean')
    judge.loaded(6, { partition: METADATA })
    expect(judge.broken).toEqual([])
  })

  test('may be lost entirely only if nothing of it was flushed', () => {
    const judge = new Judge()
    judge.append(batch({ at: 0 }))
    judge.files.clear()
    judge.restart('power-loss')
    judge.ready()
    expect(judge.broken).toEqual([])
    expect(judge.replica().endOffset).toBe(0)

    const flushed = written()
    flushed.files.clear()
    flushed.restart('power-loss')
    flushed.ready()
    expect(flushed.broken[0]).toContain(
      'S1 acknowledged records survive: the log end offset of orders-0 fell from 6 to 0 in a restart, although it was flushed up to 2',
    )
  })

  test('may be gone if its topic was deleted, or it was reassigned to another broker', () => {
    const role = (judge: Judge, event: { readonly role: 'leader' | 'none'; readonly topicId?: Uuid }) =>
      judge.event({
        type: 'ReplicaRoleChanged',
        partition: orders,
        topicId: uuid,
        leaderEpoch: 0,
        highWatermark: 0,
        ...event,
      })
    const judge = new Judge()
    role(judge, { role: 'leader' })
    judge.append(batch({ at: 0 }))
    judge.flushed(1)
    judge.restart('process-kill')
    judge.files.clear()
    judge.ready()
    expect([judge.broken, judge.node.replicas.size]).toEqual([[], 0])

    role(judge, { role: 'leader' })
    judge.append(batch({ at: 0 }))
    role(judge, { role: 'none' })
    judge.recomputeAll()
    expect([judge.broken, judge.node.replicas.size]).toEqual([[], 0])

    role(judge, { role: 'leader' })
    judge.append(batch({ at: 0 }))
    judge.restart('process-kill')
    role(judge, { role: 'leader', topicId: 'another' as Uuid })
    judge.files.clear()
    judge.append(batch({ at: 0 }))
    judge.ready()
    expect([judge.broken, judge.replica(orders).endOffset]).toEqual([[], 1])
  })
})

describe('S1: an acknowledgement', () => {
  const sent = batch({ at: 0, count: 2, value: 'sent' })

  test('names the offset at which the records are stored', () => {
    const judge = written()
    judge.append(batch({ at: 6, count: 2, value: 'sent', leaderEpoch: 3 }))
    judge.produced(sent, { baseOffset: 6 })
    expect([judge.broken, judge.replica(orders).exposedEnd]).toEqual([[], 8])
  })

  test('is a violation if no batch begins at its offset, or other records are stored there', () => {
    for (const [baseOffset, problem] of [
      [9, 'but no batch starts there'],
      [1, 'but no batch starts there'],
      [0, 'but other records are stored there'],
    ] as const) {
      const judge = written()
      judge.produced(sent, { baseOffset })
      expect(judge.broken.filter((one) => one.startsWith(S1))).toEqual([
        `${S1}: records were acknowledged at offset ${baseOffset} of orders-0, ${problem}`,
      ])
    }
  })

  test('that is a refusal is not checked for its offset', () => {
    const judge = written()
    judge.produced(sent, { errorCode: 3, baseOffset: 0 })
    expect(judge.broken).toEqual([])
  })

  test('may be for a retry of a batch that this replica copied after its compaction', () => {
    const judge = new Judge()
    judge.append(emptiedBatch(sent, 0, crc32c))
    judge.produced(sent, { baseOffset: 0 })
    expect(judge.broken.filter((line) => line.startsWith(S1))).toEqual([])
  })
})

describe('S1: acknowledged metadata', () => {
  const producerIds = (nextProducerId: number): MetadataRecordInput => ({
    type: 'ProducerIdsRecord',
    version: 0,
    brokerId: 1,
    nextProducerId,
  })

  /** A broker that has committed this record. */
  function metadata(record: MetadataRecordInput): Judge {
    const judge = new Judge()
    judge.append(batch({ at: 0, values: [producerIds(0), record].map((one) => encodeMetadataRecord(one)) }), METADATA)
    judge.event({ type: 'MetadataCommitted', endOffset: 2 })
    return judge
  }
  const initProducerId = (judge: Judge, producerId: number, errorCode = 0) =>
    judge.said(apis.initProducerId, {}, { errorCode, producerId })

  test('a producer id comes out of a block that is in the metadata log', () => {
    const judge = metadata(producerIds(1000))
    initProducerId(judge, 999)
    initProducerId(judge, -1, 14)
    judge.recomputeAll()
    expect(judge.broken).toEqual([])
    initProducerId(judge, 1000)
    judge.recomputeAll()
    expect(judge.broken).toEqual([`${S1}: producer id 1000 was assigned from a block that is not in the metadata log`])
  })

  test('a producer id is given only once, even across crashes', () => {
    const judge = metadata(producerIds(1000))
    initProducerId(judge, 7)
    judge.restart('process-kill')
    judge.loaded(2, { partition: METADATA })
    judge.ready()
    expect(judge.broken).toEqual([])
    initProducerId(judge, 7)
    expect(judge.broken).toEqual([`${S1}: producer id 7 was assigned twice`])
  })
})

describe('S1: retention', () => {
  const moved = (judge: Judge, startOffset: number) => {
    judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 6 })
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset })
    return judge.broken
  }

  test('may delete records that are older than the time limit', () => {
    const judge = written()
    judge.retention = { retentionMs: 100, retentionBytes: -1 }
    judge.nowMs = 1000 + 2 + 101
    expect(moved(judge, 3)).toEqual([])
    judge.nowMs = 1000 + 3 + 100
    expect(moved(judge, 6)).toEqual([
      'S1 retention deletes what it may: orders-0 deleted records up to 6 that it must keep',
    ])
  })

  test('may delete records beyond the size limit', () => {
    const judge = written()
    const lastBytes = batch({ at: 3, count: 3 }).length
    judge.retention = { retentionMs: -1, retentionBytes: lastBytes }
    expect(moved(judge, 3)).toEqual([])
    const tooMuch = written()
    tooMuch.retention = { retentionMs: -1, retentionBytes: lastBytes + 1 }
    expect(moved(tooMuch, 3)).toHaveLength(1)
  })

  test('may delete by time after deleting by size, but not the other way round', () => {
    const aged = (timestamps: readonly [number, number, number]) => {
      const judge = new Judge()
      for (const [at, timestamp] of timestamps.entries()) judge.append(batch({ at, timestamp }))
      judge.nowMs = 2000
      const { length } = batch({ at: 2 })
      judge.retention = { retentionMs: 100, retentionBytes: 2 * length }
      judge.event({ type: 'HighWatermarkMoved', partition: orders, highWatermark: 3 })
      judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 2 })
      return judge.broken
    }
    expect(aged([1990, 1000, 1990])).toEqual([])
    expect(aged([1000, 1990, 1990])).toHaveLength(1)
  })

  test('deletes nothing above the high watermark, and nothing if there is no limit', () => {
    const judge = written()
    judge.retention = { retentionMs: 0, retentionBytes: -1 }
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 3 })
    expect(judge.broken).toEqual([
      'S1 retention deletes what it may: orders-0 deleted records up to 3, above the high watermark',
    ])
    expect(moved(written(), 3)).toHaveLength(1)
  })

  test('may delete all that a restart finds in the log, even before a high watermark is reported', () => {
    const judge = written()
    judge.retention = { retentionMs: 0, retentionBytes: -1 }
    judge.restart('process-kill')
    judge.loaded(6)
    judge.event({ type: 'LogStartMoved', partition: orders, startOffset: 6 })
    expect(judge.broken).toEqual([])
  })

  test('may be undone by a crash before the start was persisted, but not by a clean stop', () => {
    const restarted = (how: 'clean' | 'process-kill') => {
      const judge = written()
      judge.retention = { retentionMs: 0, retentionBytes: -1 }
      moved(judge, 3)
      judge.restart(how)
      judge.loaded(6)
      return judge.broken
    }
    expect(restarted('process-kill')).toEqual([])
    expect(restarted('clean')).toEqual([
      'S1 retention deletes what it may: orders-0 had log start offset 3 before a clean shutdown and 0 after it',
    ])
  })

  test('is not undone if a segment was removed', () => {
    const reloaded = (startOffset: number) => {
      const judge = written()
      judge.retention = { retentionMs: 0, retentionBytes: -1 }
      moved(judge, 3)
      judge.event({ type: 'SegmentDeleted', partition: orders, baseOffset: 0 })
      judge.restart('power-loss')
      judge.loaded(6, { startOffset })
      return judge.broken
    }
    expect(reloaded(3)).toEqual([])
    expect(reloaded(0)).toEqual([
      'S1 retention deletes what it may: orders-0 was loaded with log start offset 0, although segment 0 was removed',
    ])
  })

  test('is forgotten only after flipped bits in both checkpoints', () => {
    const reloaded = (...flipped: string[]) => {
      const judge = written()
      judge.retention = { retentionMs: 0, retentionBytes: -1 }
      moved(judge, 3)
      judge.event({ type: 'SegmentDeleted', partition: orders, baseOffset: 2 })
      for (const name of flipped) judge.model.node(1).rot.applyFlip(`${name}-offset-checkpoint`, 0)
      judge.restart('process-kill')
      judge.loaded(6)
      return judge.broken
    }
    expect([reloaded('log-start', 'recovery-point'), reloaded('log-start')]).toEqual([
      [],
      [expect.stringContaining('although segment 2 was removed')],
    ])
  })

  test.each([true, false])('may be undone by a stop on a full disk, unless it wrote its marker: %s', (hasMarker) => {
    const judge = written()
    judge.retention = { retentionMs: 0, retentionBytes: -1 }
    moved(judge, 3)
    judge.clock.apply({ node: 1, resource: 'space', untilUs: judge.nowUs })
    if (hasMarker) judge.files.set('.kafka_cleanshutdown', new Uint8Array(0))
    judge.event({ type: 'BrokerStopped' })
    judge.restart('clean')
    judge.loaded(6)
    expect(judge.broken).toEqual(hasMarker ? [expect.stringContaining('before a clean shutdown')] : [])
  })
})

describe('S1: the log of a follower', () => {
  function following(): ReplicasJudge {
    const judge = new ReplicasJudge([1, 2], [acknowledgedRecordsSurvive])
    judge.leads(1, 0)
    judge.follows(2, 0)
    judge.append([1, 2], { at: 0, count: 4 })
    judge.high([1, 2], 4)
    return judge
  }

  test.each([true, false])('may be missing only if it moved away and back during the start: %s', (hasMoved) => {
    const judge = following()
    judge.crash(2, 'process-kill')
    if (hasMoved) for (const replicas of [[1], [1, 2]]) judge.change({ replicas, isr: [1] })
    judge.model.apply({ type: 'ProcessReady', node: 2 })
    const losses = judge.broken.filter((line) => line.includes(orders))
    expect(losses).toEqual(hasMoved ? [] : [expect.stringContaining('fell from 4 to 0')])
  })

  test('may get its start offset back if a power loss undoes a restart inside deleted records', () => {
    const judge = following()
    judge.epochMs = 1e12
    for (const node of [1, 2]) judge.event(node, { type: 'LogStartMoved', partition: orders, startOffset: 2 })
    judge.event(2, { type: 'LogBegunAnew', partition: orders, offset: 0 })
    judge.crash(2, 'power-loss')
    const found = { startOffset: 2, endOffset: 2, recovered: true, truncatedBytes: 0 }
    judge.event(2, { type: 'LogLoaded', partition: orders, ...found })
    expect(judge.broken).toEqual([])
  })
})
