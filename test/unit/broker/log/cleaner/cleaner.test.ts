import { beforeEach, describe, expect, it } from 'vitest'
import { BrokerSettings } from '../../../../../src/broker/config/broker-settings.ts'
import { Cleaner } from '../../../../../src/broker/log/cleaner/cleaner.ts'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../../src/broker/observe/observer.ts'
import {
  createLog,
  createLogIn,
  flush,
  logFile,
  markerOf,
  valuesOf,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { batchBaseOffset, batchBytes } from '../../../../../src/protocol/record-batch.ts'
import type { DiskError } from '../../../../../src/world/disk.ts'
import { appendKeyed, contentOf, smallSegments } from '../../../../support/broker/cleaner-fixture.ts'

let machine: SimulatedMachine
let log: PartitionLog
let lines: string[]
let failures: DiskError[]

beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, smallSegments)
  lines = []
  failures = []
})

function startCleaner(settings: Readonly<Record<string, string>> = {}, logs = [log]): Cleaner {
  const { world } = machine
  const cleaner = new Cleaner({
    world,
    rules: logRules,
    settings: new BrokerSettings(settings),
    observer: new Observer(world.trace, (_level, line) => lines.push(line)),
    logs: () => logs.map((each) => () => ({ log: each, highWatermark: each.endOffset, areAllInSync: true })),
    checkpoint: () => undefined,
    tolerate: (error) => failures.push(error),
  })
  cleaner.start()
  return cleaner
}

function pass(ms: number): Promise<void> {
  const { clock, promises } = machine.world
  return machine.run(new Promise((resolve) => void clock.setTimer(ms * 1000, () => resolve(promises.mark()))))
}

describe('the cleaner', () => {
  it('looks for dirty logs every log.cleaner.backoff.ms', async () => {
    startCleaner({ 'log.cleaner.backoff.ms': '1000' })
    appendKeyed(log, ['a=1', 'a=2', 'a=3'])
    await pass(900)
    expect(log.cleanedTo).toBe(0)
    await pass(200)
    expect([log.cleanedTo, await valuesOf(machine, log)]).toEqual([2, ['2', '3']])
    appendKeyed(log, ['a=4', 'a=5', 'a=6'])
    await pass(1000)
    expect([log.cleanedTo, await valuesOf(machine, log)]).toEqual([5, ['5', '6']])
  })

  it.each([
    ['log.cleaner.enable is false', { 'log.cleaner.enable': 'false' }, 'compact'],
    ['the topic is not compacted', {}, 'delete'],
  ])('leaves logs alone if %s', async (_why, settings, cleanupPolicy) => {
    log.configure({ ...log.config, cleanupPolicy })
    startCleaner(settings)
    appendKeyed(log, ['a=1', 'a=2', 'a=3'])
    await pass(60_000)
    expect(log.cleanedTo).toBe(0)
  })

  it('reads and writes no more than log.cleaner.io.max.bytes.per.second', async () => {
    startCleaner({ 'log.cleaner.io.max.bytes.per.second': '100' })
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'a=4', 'a=5'])
    await pass(16_000)
    expect(log.cleanedTo).toBe(0)
    // Four batches of 70 bytes: read twice, and most of them written once.
    await pass(10_000)
    expect(log.cleanedTo).toBe(4)
  })

  it.each([
    ['1', 0],
    ['2', 2],
  ])('cleans as many logs at a time as log.cleaner.threads says: %s', async (threads, cleanedTo) => {
    const small = createLogIn('bills-0', machine, smallSegments)
    const pace = { 'log.cleaner.io.max.bytes.per.second': '1000', 'log.cleaner.backoff.ms': '100' }
    const records = Array.from({ length: 100 }, (_, at) => `a=${at}`)
    appendKeyed(log, records)
    await flush(machine, log)
    startCleaner({ ...pace, 'log.cleaner.threads': threads }, [log, small])
    await pass(200)
    appendKeyed(small, ['a=1', 'a=2', 'a=3'])
    await pass(5000)
    expect([log.cleanedTo, small.cleanedTo]).toEqual([0, cleanedTo])
    await pass(30_000)
    expect([log.cleanedTo, small.cleanedTo]).toEqual([99, 2])
  })

  it('logs once that it cannot clean a log, and continues with the others', async () => {
    startCleaner()
    appendKeyed(log, ['a=1', 'a=2', 'b=1'])
    await pass(1)
    machine.node.disk.rot(logFile(1), 65, 3)
    await pass(60_000)
    expect(lines).toEqual([
      expect.stringMatching(/^orders-0 is no longer compacted, .*00001\.log is corrupt at byte 0/),
    ])
    expect(failures).toEqual([])
  })

  it('tries again after a pause if a read failed, however often that happens between successes', async () => {
    log.configure({ ...log.config, minCleanableDirtyRatio: 0 })
    startCleaner({ 'log.cleaner.backoff.ms': '1000' })
    for (let round = 1; round <= 4; round++) {
      appendKeyed(log, ['a=1', 'a=2', 'a=3', 'a=4'])
      machine.node.disk.injector = ({ kind }) => (kind === 'read' ? { kind: 'error' } : undefined)
      await pass(5000)
      machine.node.disk.injector = undefined
      await pass(2000)
      expect(log.cleanedTo).toBe(4 * round - 1)
    }
    expect(lines).toEqual(Array(4).fill(expect.stringMatching(/^the cleaner cannot read orders-0 and will try again/)))
    expect(failures).toEqual([])
  })

  it('gives a log up when reads have failed in ten rounds in a row', async () => {
    startCleaner({ 'log.cleaner.backoff.ms': '1000' })
    appendKeyed(log, ['a=1', 'a=2', 'b=1'])
    let reads = 0
    machine.node.disk.injector = ({ kind }) => {
      if (kind !== 'read') return undefined
      reads++
      return { kind: 'error' }
    }
    await pass(60_000)
    expect(reads).toBe(10)
    expect(lines.at(-1)).toMatch(/^orders-0 is no longer compacted, .*the disk reports an error/)
  })

  it('reports nothing and goes on cleaning, however often retention deletes the segments of a round', async () => {
    const cleaner = startCleaner({ 'log.cleaner.io.max.bytes.per.second': '100', 'log.cleaner.backoff.ms': '600000' })
    for (let round = 1; round <= 12; round++) {
      appendKeyed(log, ['a=1', 'a=2', 'a=3'])
      await flush(machine, log)
      cleaner.cleanNow(() => undefined)
      // The cleaner has read the first segment and is throttled.
      await pass(100)
      log.moveStart(log.endOffset - 1)
      log.removeBelow(log.startOffset)
      await pass(2000)
    }
    expect([lines, failures, log.cleanedTo]).toEqual([[], [], 0])
    appendKeyed(log, ['a=4', 'a=5'])
    await pass(600_000)
    expect(await valuesOf(machine, log)).toEqual(['4', '5'])
  })

  it('tries again after a pause if the disk was full', async () => {
    startCleaner()
    appendKeyed(log, ['a=1', 'a=2', 'b=1'])
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'append' && path.endsWith('.log.cleaned') ? { kind: 'full' } : undefined
    await pass(20_000)
    expect([failures.map(({ code }) => code), log.cleanedTo]).toEqual([['FULL'], 0])
    machine.node.disk.injector = undefined
    await pass(15_000)
    expect([failures.length, log.cleanedTo]).toEqual([1, 2])
  })

  it('skips a log until its truncation has ended', async () => {
    startCleaner({ 'log.cleaner.backoff.ms': '1000' })
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'a=4'])
    await pass(990)
    machine.node.disk.injector = ({ kind }) => (kind === 'sync' ? { kind: 'delay', us: 50_000 } : undefined)
    const cutting = log.truncate(3)
    await pass(20)
    expect([log.isOpen, log.cleanedTo]).toEqual([false, 0])
    await machine.run(cutting)
    await pass(2000)
    expect([log.isOpen, log.cleanedTo, log.endOffset]).toEqual([true, 3, 3])
  })

  it('starts no more work once it is stopped', async () => {
    const cleaner = startCleaner()
    appendKeyed(log, ['a=1', 'a=2', 'a=3'])
    cleaner.stop()
    await machine.runAll()
    expect(log.cleanedTo).toBe(0)
  })
})

describe('a log that the cleaner has given up', () => {
  const GIVEN_UP = expect.stringContaining('orders-0 is no longer compacted')
  const RESUMED = 'orders-0 is compacted again'
  const inTransaction = (baseSequence: number) => ({
    producerId: 7,
    producerEpoch: 0,
    baseSequence,
    isTransactional: true,
  })
  const left = () =>
    contentOf(machine, log)
      .flat()
      .filter((batch) => !batch.endsWith('empty'))

  /** Puts what `append` appends into one segment, and begins the next with `z=1`. */
  function inOneSegment(append: () => void): void {
    const { config } = log
    log.configure({ ...config, segmentBytes: 10_000 })
    append()
    log.configure(config)
    appendKeyed(log, ['z=1'])
  }

  /** Changes several bytes of a batch of the first segment, so that nothing is known about it. */
  async function damage(offset: number): Promise<void> {
    await flush(machine, log)
    const bytes = machine.peek(logFile(0))
    let at = 0
    while (batchBaseOffset(bytes, at) < offset) at += batchBytes(bytes, at)
    for (const byte of [45, 50, 64, 66]) machine.node.disk.rot(logFile(0), at + byte, 3)
  }

  async function deleteBelow(offset: number): Promise<void> {
    await pass(200_000)
    log.moveStart(offset)
    await pass(200_000)
  }

  it('is compacted again once its start has passed all the damage', async () => {
    inOneSegment(() => appendKeyed(log, ['a=1', 'b=1', 'c=1', 'd=1', 'a=2', 'e=1', 'a=3']))
    await damage(1)
    await damage(3)
    startCleaner()
    await deleteBelow(2)
    expect([lines, log.cleanedTo]).toEqual([[GIVEN_UP, GIVEN_UP], 0])
    await deleteBelow(4)
    expect([lines.slice(2), left(), log.damage.from]).toEqual([[RESUMED], ['5 e=1', '6 a=3', '7 z=1'], undefined])
  })

  it('does not wait for retention to remove a damaged segment below its start', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'z=1'])
    await damage(0)
    startCleaner()
    await deleteBelow(1)
    expect(lines).toEqual([GIVEN_UP, RESUMED])
    expect(left()).toEqual(['2 a=3', '3 z=1'])
  })

  it('is compacted again once its start has passed a segment that the disk cannot read', async () => {
    appendKeyed(log, ['a=1', 'a=2', 'a=3', 'z=1'])
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'read' && path === logFile(0) ? { kind: 'error' } : undefined
    startCleaner()
    await deleteBelow(1)
    expect([lines.slice(1), log.cleanedTo]).toEqual([[GIVEN_UP, RESUMED], 3])
  })

  it("keeps a producer's committed records if the damage was the marker of its aborted transaction", async () => {
    inOneSegment(() => {
      appendKeyed(log, ['a=1'], inTransaction(0))
      log.append(markerOf('ABORT', 7), 0)
      appendKeyed(log, ['b=1'], inTransaction(1))
      appendKeyed(log, ['c=1'], inTransaction(2))
      log.append(markerOf('COMMIT', 7), 0)
    })
    await damage(1)
    startCleaner()
    await deleteBelow(2)
    expect([lines.at(-1), left()]).toEqual([RESUMED, ['2 b=1', '3 c=1', '4 marker', '5 z=1']])
  })

  it('removes the rest of an aborted transaction that began before the damage', async () => {
    inOneSegment(() => {
      appendKeyed(log, ['a=1'], inTransaction(0))
      appendKeyed(log, ['b=1', 'c=1'])
      appendKeyed(log, ['c=2'], inTransaction(1))
      log.append(markerOf('ABORT', 7), 0)
    })
    await damage(1)
    startCleaner()
    await deleteBelow(2)
    expect([lines.at(-1), left()]).toEqual([RESUMED, ['2 c=1', '4 marker', '5 z=1']])
  })
})
