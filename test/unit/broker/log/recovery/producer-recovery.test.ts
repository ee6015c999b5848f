import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  batchOf,
  DIRECTORY,
  flush,
  killAndLoad,
  load,
  logFile,
  replicate,
  snapshotFile,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { bases, reloadAfter, settings, tenBatches, value } from '../ten-batches.ts'

let machine: SimulatedMachine
let log: PartitionLog

beforeEach(() => {
  machine = new SimulatedMachine()
  log = tenBatches(machine)
})

describe('producers after a restart', () => {
  const from = (producerId: number, baseSequence: number) => ({ producerId, producerEpoch: 0, baseSequence })

  it('are restored from the newest snapshot and the batches after it', async () => {
    appendAll(log, [
      { ...from(7, 0), values: [value(10)] },
      { ...from(7, 1), values: [value(11)] },
    ])
    appendAll(log, [
      { ...from(8, 0), values: [value(12)] },
      { ...from(7, 2), values: [value(13)] },
    ])
    expect(bases(log)).toEqual([0, 3, 6, 9, 12])
    const loaded = await killAndLoad(machine, { settings })
    const last = loaded.producers.entries().map(({ producerId, batches }) => [producerId, batches.at(-1)!.lastOffset])
    expect(last).toEqual([
      [7, 13],
      [8, 12],
    ])
    expect(loaded.append(batchOf({ ...from(7, 2), values: [value(13)] }), 0)).toMatchObject({ kind: 'duplicate' })
  })

  it('are restored from an older snapshot and more batches if the newest is incomplete', async () => {
    appendAll(log, [
      { ...from(7, 0), values: [value(10)] },
      { ...from(8, 0), values: [value(11)] },
    ])
    appendAll(log, [{ values: [value(12)] }])
    const whole = machine.peek(snapshotFile(12))
    const loaded = await reloadAfter(machine, () => {
      machine.node.disk.rot(snapshotFile(12), 20, 3)
    })
    expect(loaded.producers.entries().map(({ producerId }) => producerId)).toEqual([7, 8])
    expect(machine.peek(snapshotFile(12))).toEqual(whole)
  })

  it('are restored even if their batches were deleted after a crash had lost their snapshot', async () => {
    appendAll(log, [{ ...from(7, 0), values: [value(10)] }])
    appendAll(
      log,
      [11, 12, 13].map((offset) => ({ values: [value(offset)] })),
    )
    const loaded = await reloadAfter(machine, () => machine.world.disk.remove(snapshotFile(12)))
    expect(loaded.producers.size).toBe(1)
    loaded.moveStart(12)
    loaded.removeBelow(12)
    const reloaded = await killAndLoad(machine, { settings, startOffset: 12, recoveryPoint: 14 })
    expect(reloaded.segments[0]!.baseOffset).toBe(12)
    expect(reloaded.producers.entries().map(({ producerId }) => producerId)).toEqual([7])
    machine.crash('powerLoss')
    machine.startProcess()
    expect(machine.node.disk.durable(snapshotFile(12)).length).toBeGreaterThan(0)
  })

  it('keep every batch that they may retry, however often the broker is killed', async () => {
    const snapshots = machine.names(DIRECTORY).filter((name) => name.endsWith('.snapshot'))
    let loaded = log
    for (let restart = 0; restart < 4; restart++) {
      appendAll(loaded, [{ ...from(7, restart), values: ['x'] }])
      loaded = await killAndLoad(machine, {})
    }
    for (const sequence of [0, 1, 2, 3]) {
      expect(loaded.append(batchOf({ ...from(7, sequence), values: ['x'] }), 0)).toMatchObject({ kind: 'duplicate' })
    }
    expect(machine.names(DIRECTORY).filter((name) => name.endsWith('.snapshot'))).toEqual(snapshots)
  })

  /** A clean stop, which leaves a snapshot at the end. */
  async function stopAndLoad(of: PartitionLog): Promise<PartitionLog> {
    await machine.run(of.prepareClose())
    await flush(machine, of)
    of.close()
    return reloadAfter(machine, () => undefined, { isClean: true })
  }

  it.each([
    ['a clean restart', () => stopAndLoad(log)],
    ['a roll and a kill', () => killAndLoad(machine, { settings })],
    ['a power loss', () => flush(machine, log).then(() => reloadAfter(machine, () => powerLoss()))],
    ['a truncation', () => machine.run(log.truncate(16)).then(() => log)],
    ['the deletion of their segments and a kill', () => deleteAndLoad(15)],
  ])('have their last five batches recognised after %s', async (_, interrupt) => {
    const sent = (sequence: number) => ({ ...from(7, sequence), values: [value(10 + sequence)] })
    appendAll(log, [...[0, 1, 2, 3, 4, 5].map(sent), { values: [value(16)] }])
    const loaded = await interrupt()
    const retries = [1, 2, 3, 4, 5].map((sequence) => loaded.append(batchOf(sent(sequence)), 0))
    expect(retries).toMatchObject(
      [11, 12, 13, 14, 15].map((lastOffset) => ({ kind: 'duplicate', batch: { lastOffset } })),
    )
  })

  it('are not expired by old record timestamps while they may retry', async () => {
    const dayMs = 86_400_000
    const nowMs = machine.world.clock.wallMs()
    const old = { ...from(7, 0), timestamp: nowMs - 2 * dayMs }
    appendAll(log, [old])
    log.producers.expire(nowMs + 60_000, dayMs)
    expect(log.append(batchOf(old), 0)).toMatchObject({ kind: 'duplicate' })
    const loaded = await killAndLoad(machine, { settings })
    loaded.producers.expire(nowMs + 60_000, dayMs)
    expect(loaded.append(batchOf(old), 0)).toMatchObject({ kind: 'duplicate' })
    loaded.producers.expire(nowMs + 3_600_000, dayMs)
    expect(loaded.producers.size).toBe(0)
  })

  // A leader that has restarted its log does not know the producer, and stores its deleted batches again.
  it.each([
    ['without a restart', async () => log],
    ['after a kill', () => killAndLoad(machine, { settings })],
  ])('do not answer a retry with a copy from before their leader stored the batches again, %s', async (_when, next) => {
    const sent = (baseSequence: number) => ({ ...from(7, baseSequence), values: ['x'] })
    replicate(
      log,
      [0, 1, 2, 0, 1].map((sequence, index) => ({ ...sent(sequence), baseOffset: 10 + index })),
    )
    const leader = await next()
    expect(leader.append(batchOf(sent(1)), 0)).toMatchObject({ kind: 'duplicate', batch: { lastOffset: 14 } })
    // The first copy, at offset 12, would put this batch before the previous one.
    expect(leader.append(batchOf(sent(2)), 0)).toMatchObject({ kind: 'appended', baseOffset: 15 })
  })

  function powerLoss(): void {
    machine.crash('powerLoss')
    machine.startProcess()
  }

  function deleteAndLoad(startOffset: number): Promise<PartitionLog> {
    log.moveStart(startOffset)
    log.removeBelow(startOffset)
    return killAndLoad(machine, { settings, startOffset })
  }

  it('keep the snapshots of the segments and of the last stop, but none of earlier stops', async () => {
    const snapshots = machine.names(DIRECTORY).filter((name) => name.endsWith('.snapshot'))
    appendAll(log, [{ ...from(7, 0), values: ['x'] }])
    const loaded = await stopAndLoad(log)
    appendAll(loaded, [{ ...from(7, 1), values: ['x'] }])
    await stopAndLoad(loaded)
    expect(machine.names(DIRECTORY).filter((name) => name.endsWith('.snapshot'))).toEqual([
      ...[...snapshots, '00000000000000000012.snapshot'],
    ])
  })

  it('keep the snapshot of the last stop if the disk is too full for a new one', async () => {
    appendAll(log, [{ ...from(7, 0), values: [value(10)] }])
    const loaded = await stopAndLoad(log)
    appendAll(loaded, [{ values: [value(11)] }, { values: [value(12)] }])
    await reloadAfter(
      machine,
      () => {
        machine.world.disk.remove(snapshotFile(12))
        machine.node.disk.capacityBytes = machine.node.disk.usedBytes
      },
      { recoveryPoint: 13 },
    )
    expect(machine.names(DIRECTORY)).toContain('00000000000000000011.snapshot')
    expect(machine.names(DIRECTORY)).not.toContain('00000000000000000013.snapshot')
  })

  it('are not restored from a snapshot of records that have been truncated', async () => {
    appendAll(log, [{ ...from(7, 0), values: [value(10)] }, { values: [value(11)] }, { values: [value(12)] }])
    await flush(machine, log)
    await machine.syncDirectory('')
    expect(machine.names(DIRECTORY)).toContain('00000000000000000012.snapshot')
    // After a loss, the log ends at 9, and grows past 12 with batches of other producers, in one segment.
    machine.crash('kill')
    machine.startProcess()
    machine.world.disk.remove(logFile(9))
    await machine.syncDirectory(DIRECTORY)
    const grown = await load(machine, { settings: {} })
    expect(grown.endOffset).toBe(9)
    appendAll(
      grown,
      Array.from({ length: 5 }, (_, index) => ({ values: [value(9 + index)] })),
    )
    const handle = grown.segments.at(-1)!.file
    await machine.run(new Promise<void>((resolve) => handle.sync(() => resolve(machine.world.promises.mark()))))
    machine.crash('powerLoss')
    machine.startProcess()
    const loaded = await load(machine, { settings: {} })
    expect(loaded.endOffset).toBe(14)
    expect(loaded.producers.entries()).toEqual([])
  })
})
