/** One damage in one file of a log directory, met at a start. Whatever it is, it costs at most the batches that it has touched. */

import { crc32 } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../src/broker/log/partition-log.ts'
import {
  appendAll,
  batchOf,
  DIRECTORY,
  find,
  flush,
  hex,
  logFile,
  read,
  text,
} from '../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { batchBytes, readBatchHeader } from '../../../../src/protocol/record-batch.ts'
import { promised } from '../../../../src/world/promises.ts'
import { everyNth } from '../../../support/amount.ts'
import {
  changed,
  checkpoint,
  contentsOf,
  type Files,
  filesOf,
  flipped,
  loaded,
  machineWith,
  type Stop,
  start,
  unreadable,
  written,
} from './written-directory.ts'

describe.each<Stop>(['a clean stop', 'a kill'])('after %s', (stop) => {
  it('a flipped bit in any file costs at most its own batch, and is reported if it does', async () => {
    const { expected, files, paths } = await written(stop)
    const largestTimes = (log: PartitionLog) => log.segments.map(({ maxTimestamp }) => maxTimestamp)
    const intactTimes = largestTimes((await loaded(files)).log)
    const flips = paths.flatMap((path) =>
      Array.from({ length: 2 * files.get(path)!.length }, (_, at) => ({
        path,
        position: at >> 1,
        bit: at % 2 && 1 + (at % 7),
      })),
    )
    for (const { path, position, bit } of everyNth(37, flips)) {
      const where = `${path}, byte ${position}, bit ${bit}`
      const { machine, log, lines } = await loaded(changed(files, path, flipped(position, 1 << bit)))
      const actual = await contentsOf(machine, log)
      // Only the recovery points have a copy of the start offset, and here they were never written.
      if (stop === 'a kill' && path.startsWith('log-start') && actual.startOffset === 0) {
        expect(actual.batches.slice(2), where).toEqual(expected.batches)
        continue
      }
      const lost = unreadable(actual, expected, where)
      expect(lost.size, where).toBeLessThanOrEqual(path.endsWith('.log') ? 1 : 0)
      expect([actual.aborted, actual.stableEnd], where).toEqual([expected.aborted, expected.stableEnd])
      if (lost.size === 0) expect([actual.times, largestTimes(log)], where).toEqual([expected.times, intactTimes])
      else
        expect([log.damage.from, lines], where).toEqual([expect.any(Number), [expect.stringContaining('is corrupt')]])
      const areEpochsRight = actual.batches.every(
        (batch, at) => (batch ?? expected.batches[at]!).epoch === expected.batches[at]!.epoch,
      )
      // After a crash, nothing contradicts an epoch that fits between those of its neighbours.
      if (stop === 'a clean stop') expect(areEpochsRight || log.damage.from !== undefined, where).toBe(true)
    }
  })
})

describe('after a clean stop', () => {
  const losses: Record<string, (bytes: Uint8Array) => Uint8Array | undefined> = {
    deleted: () => undefined,
    emptied: () => new Uint8Array(0),
    'cut inside a batch': (bytes) => bytes.subarray(0, -10),
    'cut after a batch': (bytes) => bytes.subarray(0, batchBytes(bytes, 0)),
    'partly zeroed': (bytes) => bytes.fill(0, 70, 130),
  }

  it.each(Object.entries(losses))('a segment that is %s costs no record of another one', async (_how, change) => {
    const { expected, files, paths } = await written('a clean stop')
    for (const path of paths.filter((each) => each.endsWith('.log'))) {
      const { machine, log, lines } = await loaded(changed(files, path, change))
      const lost = unreadable(await contentsOf(machine, log), expected, path)
      expect([lost.size > 0, lines.some((line) => line.includes('is corrupt'))], path).toEqual([true, true])
      for (const batch of lost) expect(hex(files.get(path)!), path).toContain(batch.slice(32))
    }
  })

  it.each(Object.entries(losses))(
    'a segment that is %s is reported again by the next start, as damage only',
    async (_how, change) => {
      const { files, paths } = await written('a clean stop')
      for (const path of paths.filter((each) => each.endsWith('.log'))) {
        const first = await loaded(changed(files, path, change))
        const contents = await contentsOf(first.machine, first.log)
        await first.machine.run(first.directory.stop(1))
        const { machine, log, lines } = await loaded(filesOf(first.machine))
        expect(log.damage.from, path).toBe(first.log.damage.from)
        expect(lines, path).not.toContainEqual(expect.stringContaining('rebuilding'))
        expect(await contentsOf(machine, log), path).toEqual(contents)
      }
    },
  )

  it.each(Object.entries(losses))('any other file that is %s costs nothing', async (_how, change) => {
    const { expected, files, paths } = await written('a clean stop')
    for (const path of paths.filter((each) => !/\.log$|partition\.metadata$/.test(each))) {
      const { machine, log } = await loaded(changed(files, path, change))
      expect(await contentsOf(machine, log), path).toEqual(expected)
    }
  })

  it('a search by time goes on past a wrong entry of the offset index that the load has not noticed', async () => {
    const writer = new SimulatedMachine()
    const { directory, log } = await writer.run(start(writer, 'delete'))
    const times = [1000, 1001, 1002, 1003, 1004, 1005]
    appendAll(
      log,
      times.map((timestamp) => ({ timestamp })),
    )
    await writer.run(directory.stop(1))
    const files = changed(filesOf(writer), logFile(0).replace('.log', '.index'), flipped(7, 1))
    for (const [offset, time] of times.entries()) {
      const { machine, log, lines } = await loaded(files)
      expect(lines).toEqual([])
      expect(await find(machine, log, time)).toMatchObject({ offset })
    }
  })

  it('a compacted log that has shrunk is in doubt, although its new gap looks like any other', async () => {
    const { files } = await written('a clean stop', 'compact')
    expect((await loaded(files, 'compact')).log.damage.from).toBeUndefined()
    const withoutBatch = (bytes: Uint8Array) => bytes.subarray(batchBytes(bytes, 0))
    const { log, lines } = await loaded(changed(files, logFile(0), withoutBatch), 'compact')
    expect(log.damage.from).toBe(2)
    expect(lines).toContainEqual(expect.stringMatching(/bytes, but had \d+ at the shutdown/))
  })

  it('a gap between segments is no damage if Kafka has written the checkpoints, now or at a later start', async () => {
    const { files, paths } = await written('a clean stop')
    const ofKafka = changed(files, 'recovery-point-offset-checkpoint', () =>
      new TextEncoder().encode('0\n1\norders 0 35\n'),
    )
    const machine = (await loaded(changed(ofKafka, paths.filter((path) => path.endsWith('.log'))[1]!, () => undefined)))
      .machine
    for (let starts = 0; starts < 2; starts++) {
      machine.crash('kill')
      machine.startProcess()
      const { directory, log } = await machine.run(start(machine, 'delete'))
      expect([log.endOffset, log.damage.from]).toEqual([35, undefined])
      await machine.run(directory.stop(1))
    }
    expect(text(machine.peek('recovery-point-offset-checkpoint'))).toContain('#gaps#orders 0 ')
  })

  it('a batch inside the value of a damaged batch is not taken for a batch of the log', async () => {
    const machine = new SimulatedMachine()
    const { log } = await machine.run(start(machine, 'delete'))
    const outer = batchOf({ values: ['x'.repeat(80), 'y'] })
    const inner = batchOf({ values: ['forged'], baseOffset: 1 })
    log.append(outer, 0)
    appendAll(log, [{ values: ['true'] }])
    const damaged = machine.peek(logFile(0)).slice().fill(0, 8, 30)
    damaged.set(inner, 66)
    for (const [position, byte] of damaged.entries()) {
      const bits = byte ^ machine.peek(logFile(0))[position]!
      for (let bit = 0; bit < 8; bit++) if (bits & (1 << bit)) machine.node.disk.rot(logFile(0), position, bit)
    }
    const { batches } = await contentsOf(machine, log)
    expect(batches.map((batch) => batch !== undefined)).toEqual([false, false, true])
  })
})

describe('a compacted log after a kill', () => {
  const without = (files: Files, base: number) => changed(files, logFile(base), () => undefined)
  const damageOf = async (files: Files) => (await loaded(files, 'compact')).log.damage.from

  /** A follower has copied batches with gaps between them, and has flushed and checkpointed them. */
  async function copied() {
    const machine = new SimulatedMachine()
    const { directory, log } = await machine.run(start(machine, 'compact'))
    for (let baseOffset = 0; baseOffset < 200; baseOffset += 10)
      log.appendReplicated(batchOf({ values: ['a', 'b'], baseOffset, leaderEpoch: 0 }))
    await flush(machine, log)
    await checkpoint(machine, directory)
    const bases = log.segments.map(({ baseOffset }) => baseOffset)
    expect(bases.length).toBeGreaterThan(3)
    return { machine, directory, log, bases }
  }

  it('notices any segment that is deleted, keeps its offsets, and fails their reads', async () => {
    const { machine, bases } = await copied()
    expect(await damageOf(filesOf(machine))).toBeUndefined()
    for (const base of bases) {
      const spare = await loaded(without(filesOf(machine), base), 'compact')
      expect([spare.log.startOffset, spare.log.damage.from, spare.log.endOffset]).toEqual([0, base, 192])
      const reading = read(spare.machine, spare.log, { offset: base, upTo: 192, maxBytes: 1, atLeastOne: true })
      await expect(reading).rejects.toMatchObject({ code: 'CORRUPT' })
      await checkpoint(spare.machine, spare.directory)
      expect(await damageOf(filesOf(spare.machine))).toBe(base)
    }
  })

  it('notices a flushed segment that is cut after a batch', async () => {
    const { machine, bases } = await copied()
    const cut = changed(filesOf(machine), logFile(bases[1]!), (bytes) => bytes.subarray(0, batchBytes(bytes, 0)))
    expect(await damageOf(cut)).toBe(bases[1]! + 10)
  })

  it('has no damage if it was truncated inside a gap, and still notices the loss of an earlier segment', async () => {
    const { machine, log, bases } = await copied()
    await machine.run(log.truncate(185))
    expect(await damageOf(filesOf(machine))).toBeUndefined()
    expect(await damageOf(without(filesOf(machine), bases[1]!))).toBe(bases[1])
  })

  it('takes a torn batch for damage only if it was flushed, although the recovery point is inside a gap', async () => {
    const { machine, directory, log } = await copied()
    await machine.run(log.truncate(185))
    log.appendReplicated(batchOf({ values: ['a'], baseOffset: 185, leaderEpoch: 0 }))
    const last = logFile(log.segments.at(-1)!.baseOffset)
    const torn = () => changed(filesOf(machine), last, (bytes) => bytes.subarray(0, -1))
    expect(await damageOf(torn())).toBeUndefined()
    await flush(machine, log)
    await checkpoint(machine, directory)
    expect(await damageOf(torn())).toBe(182)
  })

  it('does not trust the indexes of a segment that was cut and rolled inside the gap around the recovery point', async () => {
    const { machine, log } = await copied()
    await machine.run(log.truncate(185))
    const index = logFile(log.segments.at(-1)!.baseOffset).replace('.log', '.timeindex')
    log.appendReplicated(batchOf({ values: ['a'.repeat(300)], baseOffset: 185, leaderEpoch: 0 }))
    expect(log.segments.at(-1)!.baseOffset).toBe(182)
    const torn = changed(filesOf(machine), index, (bytes) => bytes.subarray(0, -1))
    const spare = await loaded(torn, 'compact')
    expect([spare.lines, spare.log.endOffset]).toEqual([[], 186])
  })

  it('has no damage if Kafka has cleaned it since the notes, and notices a loss after that gap later', async () => {
    const { machine, bases } = await copied()
    const ofKafka = new TextEncoder().encode(`0\n1\norders 0 ${bases[2]}\n`)
    const files = changed(without(filesOf(machine), bases[1]!), 'cleaner-offset-checkpoint', () => ofKafka)
    const spare = await loaded(files, 'compact')
    expect(spare.log.damage.from).toBeUndefined()
    await checkpoint(spare.machine, spare.directory)
    expect(await damageOf(filesOf(spare.machine))).toBeUndefined()
    expect(await damageOf(without(filesOf(spare.machine), bases[3]!))).toBe(bases[3])
  })
})

describe('the outcome of a transaction', () => {
  /** `written` has one transaction in every seven offsets, and aborts every other one. */
  const TRANSACTIONS = [0, 1, 2, 3, 4].map((round) => ({
    offset: 7 * round + 2,
    outcome: round % 2 ? 'committed' : 'aborted',
  }))
  const outcomesOf = async ({ machine, log }: Awaited<ReturnType<typeof loaded>>) => {
    expect(log.lastStableOffset(log.endOffset)).toBe(log.endOffset)
    const outcomes = []
    for (const { offset } of TRANSACTIONS) {
      const aborted = promised<readonly unknown[]>(machine.world.promises, (done) =>
        log.abortedTransactions(offset, offset + 1, done),
      )
      outcomes.push(
        await machine.run(
          aborted.then(
            ({ length }) => (length > 0 ? 'aborted' : 'committed'),
            ({ code }) => code,
          ),
        ),
      )
    }
    return outcomes
  }
  const without = (files: Files, gone: RegExp): Files => new Map([...files].filter(([path]) => !gone.test(path)))
  const withUnreadable = (files: Files, offset: number): Files => {
    for (const [path, bytes] of files) {
      for (let at = 0; path.endsWith('.log') && at < bytes.length; at += batchBytes(bytes, at)) {
        if (readBatchHeader(bytes, at).baseOffset !== offset) continue
        return changed(files, path, (copy) => flipped(at + 70, 0x10)(flipped(at + 71, 0x10)(copy)))
      }
    }
    throw new Error(`no batch begins at ${offset}`)
  }
  const right = TRANSACTIONS.map(({ outcome }) => outcome)

  it.each([
    ['a kill', /cleanshutdown/],
    ['the loss of the other indexes', /\.(time)?index$/],
  ])('whose marker cannot be read comes from the intact index, even after %s', async (_what, gone) => {
    const { files } = await written('a clean stop')
    for (const { offset } of TRANSACTIONS)
      expect(await outcomesOf(await loaded(without(withUnreadable(files, offset + 1), gone))), `${offset}`).toEqual(
        right,
      )
  })

  it.each<[Stop, RegExp]>([
    ['a kill', /^$/],
    ['a clean stop', /index$/],
  ])('is an error without a confirmed index after %s, at later starts too, until a truncation', async (stop, gone) => {
    const { files } = await written(stop)
    for (const [at, { offset }] of TRANSACTIONS.entries()) {
      const first = await loaded(without(withUnreadable(files, offset + 1), gone))
      const outcomes = await outcomesOf(first)
      // A segment that has had no abort needs no index.
      const needsNoIndex = outcomes[at] === 'committed' && stop === 'a clean stop'
      expect(outcomes).toEqual(needsNoIndex ? right : right.with(at, 'CORRUPT'))
      if (needsNoIndex) continue
      expect(first.lines).toContainEqual(expect.stringContaining(`read_committed from offset ${offset} to ${offset}`))
      await first.machine.run(first.directory.stop(1))
      const second = await loaded(filesOf(first.machine))
      expect([await outcomesOf(second), second.log.damage.from]).toEqual([outcomes, offset])
      await second.machine.run(second.log.truncate(offset))
      expect([
        second.log.damage.from,
        second.machine.names(DIRECTORY).filter((name) => name.endsWith('undecided')),
      ]).toEqual([undefined, []])
    }
  })

  it('is never wrong if a segment is lost, with or without its index', async () => {
    const { files, paths } = await written('a clean stop')
    for (const path of paths.filter((each) => each.endsWith('.log'))) {
      const base = Number(/(\d+)\.log$/.exec(path)![1])
      for (const gone of [`${path}$`, `${path.slice(0, -3)}|cleanshutdown`]) {
        const spare = await loaded(without(files, new RegExp(gone)))
        const outcomes = await outcomesOf(spare)
        const lost = spare.log.segments.flatMap(({ damage }) => damage)[0]!.header
        for (const [at, { offset }] of TRANSACTIONS.entries())
          if (offset < base || offset > lost.lastOffset)
            expect([right[at], 'CORRUPT'], `${gone} ${offset}`).toContain(outcomes[at])
      }
    }
  })
})

describe('after a kill, an unflushed batch', () => {
  it('with several wrong bytes is damage, and the log keeps its end', async () => {
    const { expected, files, paths } = await written('a kill')
    for (const path of paths.filter((each) => each.endsWith('.log'))) {
      const last = files.get(path)!.length - 6
      for (const from of [10, 70, last]) {
        const { machine, log } = await loaded(changed(files, path, (bytes) => bytes.fill(0x5a, from, from + 4)))
        expect(unreadable(await contentsOf(machine, log), expected, `${path} ${from}`).size).toBeLessThanOrEqual(1)
      }
    }
  })

  it.each(['delete', 'compact'])(
    'with a wrong base offset and one more wrong byte keeps its offsets (%s)',
    async (policy) => {
      const { expected, files } = await written('a kill', policy)
      const position = batchBytes(files.get(logFile(0))!, 0)
      const twice = (bytes: Uint8Array) => flipped(position + 5, 0x23)(flipped(position + 70, 1)(bytes))
      const { machine, log } = await loaded(changed(files, logFile(0), twice), policy)
      expect(unreadable(await contentsOf(machine, log), expected, policy).size).toBe(1)
    },
  )

  it.each(['delete', 'compact'])(
    'at the end is damage with any wrong header byte but its length (%s)',
    async (policy) => {
      const { expected, files, paths } = await written('a kill', policy)
      const path = paths.findLast((each) => each.endsWith('.log'))!
      const last = files.get(path)!.length - expected.batches.at(-1)!.rest.length / 2
      const withPayload = (at: number) => (bytes: Uint8Array) => flipped(last + at, 0x35)(bytes).fill(0x5a, -9, -6)
      const changes = [...Array(61).keys()].filter((at) => at < 8 || at > 11).map(withPayload)
      for (const [at, change] of [...changes, flipped(last + 2, 0x35)].entries()) {
        const { log } = await loaded(changed(files, path, change), policy)
        expect(log.damage.from, `change ${at}`).toBe(expected.endOffset - 3)
      }
    },
  )

  it('that looks torn ends the log, but the batches after it are saved', async () => {
    const { files, paths } = await written('a kill')
    const [path, ...later] = paths.filter((each) => each.endsWith('.log')).slice(1)
    const size = batchBytes(files.get(path!)!, 0)
    const { machine, log } = await loaded(changed(files, path!, (bytes) => bytes.fill(0, size - 20, size)))
    expect(logFile(log.endOffset)).toBe(path)
    const strays = [...filesOf(machine)].filter(([name]) => name.endsWith('.stray')).map(([, bytes]) => hex(bytes))
    expect(strays.toSorted()).toEqual(
      [files.get(path!)!.subarray(size), ...later.map((each) => files.get(each)!)].map(hex).toSorted(),
    )
  })
})

describe('after a deletion and a power loss that undoes the removal of the first segment', () => {
  const BOTH = ['log-start-offset-checkpoint', 'recovery-point-offset-checkpoint']

  async function deleted(damaged: readonly string[]) {
    const { files, paths } = await written('a kill')
    const { machine, directory, log } = await loaded(files)
    log.moveStart(log.segments[2]!.baseOffset + 1, 'keep')
    directory.removeDeleted(1)
    await machine.runAll()
    const removed = filesOf(machine)
    const first = paths.find((path) => path.endsWith('.log'))!
    expect(removed.has(first)).toBe(false)
    const damage = (left: Files) => damaged.reduce((each, name) => changed(each, name, flipped(6, 1)), left)
    const undone = new Map(removed).set(first, files.get(first)!)
    return { removed: damage(removed), undone: damage(undone), expected: await contentsOf(machine, log) }
  }

  it.each(BOTH)('damage to %s changes no record, also after a kill at any step of the start', async (name) => {
    const { undone, expected } = await deleted([name])
    const machine = machineWith(undone)
    const moments: Files[] = []
    machine.node.disk.injector = () => void moments.push(filesOf(machine))
    await machine.run(start(machine, 'delete'))
    const other = BOTH.find((each) => each !== name)!
    for (const files of [undone, ...moments, changed(filesOf(machine), other, flipped(6, 1))]) {
      const { machine, log } = await loaded(files)
      const { startOffset, endOffset, batches } = expected
      expect(await contentsOf(machine, log)).toMatchObject({ startOffset, endOffset, batches })
    }
  })

  it('damage to both costs a single replica no record, if the removal has lasted', async () => {
    const { removed, expected } = await deleted(BOTH)
    const machine = machineWith(new Map([...removed].filter(([path]) => !path.endsWith('leader-epoch-checkpoint'))))
    const { log } = await machine.run(start(machine, 'delete', [], false))
    expect([log.startOffset, log.endOffset]).toEqual([expected.startOffset - 1, expected.endOffset])
  })
})

describe('a directory of Kafka with messages of format 1', () => {
  async function withOldSegment(startOffset: (next: number) => number) {
    const { files, paths } = await written('a clean stop')
    const next = Number(/(\d+)\.log$/.exec(paths.filter((each) => each.endsWith('.log'))[1]!)![1])
    const message = Buffer.alloc(34)
    message.writeInt32BE(22, 8)
    message[16] = 1
    message.fill(0xff, 26)
    message.writeUInt32BE(crc32(message.subarray(16)), 12)
    const checkpoint = (offset: number) => new TextEncoder().encode(`0\n1\norders 0 ${offset}\n`)
    const ofKafka = new Map<string, Uint8Array>(files)
      .set(logFile(0), message)
      .set('recovery-point-offset-checkpoint', checkpoint(35))
    return { next, files: ofKafka.set('log-start-offset-checkpoint', checkpoint(startOffset(next))) }
  }

  it('is refused, with the offset below which they are, and nothing changes', async () => {
    const { files, next } = await withOldSegment(() => 0)
    const machine = machineWith(files)
    await expect(machine.run(start(machine, 'delete'))).rejects.toThrow(`the records of orders-0 below offset ${next}`)
    const contents = (all: Files) =>
      [...all]
        .filter(([path]) => path !== '.lock')
        .map(([path, bytes]) => `${path} ${hex(bytes)}`)
        .sort()
    expect(contents(filesOf(machine))).toEqual(contents(files))
  })

  it('opens once they are deleted', async () => {
    const { files, next } = await withOldSegment((offset) => offset)
    const { log } = await loaded(files)
    expect([log.startOffset, log.endOffset, log.damage.from]).toEqual([next, 35, undefined])
  })
})
