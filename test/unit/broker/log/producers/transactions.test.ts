import { beforeEach, describe, expect, it } from 'vitest'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import type { AbortedTransaction } from '../../../../../src/broker/log/segments/transaction-index.ts'
import {
  appendAll,
  createLog,
  DIRECTORY,
  file,
  flush,
  indexFile,
  killAndLoad,
  load,
  logFile,
  markerOf,
  startLoading,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import { reloadAfter, value } from '../ten-batches.ts'

/** Two records a segment, or three with a marker: transactions of 7 and 9 are indexed in those that begin at 6 and 8. */
const settings = { 'segment.bytes': '400', 'index.interval.bytes': '0' }

const transactionFile = (base: number): string => file(`${String(base).padStart(20, '0')}.txnindex`)

let machine: SimulatedMachine
let log: PartitionLog

/** A record of the producer's transaction; each has the sequence number of the last one's. */
function write(of: PartitionLog, producerId: number): void {
  const last = of.producers.entries().find((entry) => entry.producerId === producerId)
  const baseSequence = (last?.batches.at(-1)?.lastSequence ?? -1) + 1
  const sent = { producerId, producerEpoch: 0, baseSequence, isTransactional: true, values: [value(of.endOffset)] }
  appendAll(of, [sent])
}

function end(of: PartitionLog, type: 'ABORT' | 'COMMIT', producerId: number): void {
  expect(of.append(markerOf(type, producerId), 0).kind).toBe('appended')
}

function aborted(of: PartitionLog, from = 0, to = of.endOffset): Promise<readonly AbortedTransaction[]> {
  return machine.run(
    new Promise((resolve, reject) => {
      of.abortedTransactions(from, to, (error, found) => {
        machine.world.promises.mark()
        if (error === undefined) resolve(found.map(({ producerId, firstOffset }) => ({ producerId, firstOffset })))
        else reject(error)
      })
    }),
  )
}

const from7 = { producerId: 7, firstOffset: 0 }
const from9 = { producerId: 9, firstOffset: 8 }

/**
 * ```
 *  0 7 │ 1 8 │ 2 8 │ 3 –   4 8 │ 5 commit 8 │ 6 – │ 7 abort 7   8 9 │ 9 abort 9 │ 10 8 │ 11 commit 9, of nothing
 * ```
 */
beforeEach(() => {
  machine = new SimulatedMachine()
  log = createLog(machine, settings)
  for (const producerId of [7, 8, 8]) write(log, producerId)
  appendAll(log, [{ values: [value(3)] }])
  write(log, 8)
  end(log, 'COMMIT', 8)
  appendAll(log, [{ values: [value(6)] }])
  end(log, 'ABORT', 7)
  write(log, 9)
  end(log, 'ABORT', 9)
  write(log, 8)
  end(log, 'COMMIT', 9)
})

describe('the last stable offset', () => {
  it('is that of the oldest transaction that is open, or whose marker is not below the high watermark', () => {
    const stable = [0, 1, 3, 7, 8, 9, 10, 11, 12].map((highWatermark) => log.lastStableOffset(highWatermark))
    expect(stable).toEqual([0, 0, 0, 0, 8, 8, 10, 10, 10])
  })

  it('is the high watermark if no transaction is open', () => {
    end(log, 'COMMIT', 8)
    expect(log.lastStableOffset(13)).toBe(13)
    expect(createLog(new SimulatedMachine()).lastStableOffset(0)).toBe(0)
  })

  it('is never below the log start', () => {
    log.moveStart(11)
    expect(log.lastStableOffset(12)).toBe(11)
  })
})

describe('aborted transactions', () => {
  it.each([
    [0, 1, [from7]],
    [1, 8, [from7]],
    [0, 12, [from7, from9]],
    [8, 9, [from9]],
    [10, 12, []],
  ])('with records in [%i, %i) are returned for that range', async (from, to, expected) => {
    expect(await aborted(log, from, to)).toEqual(expected)
  })

  it('are returned synchronously if there are none', () => {
    let found: readonly AbortedTransaction[] | undefined
    log.abortedTransactions(10, 12, (_error, aborted) => {
      found = aborted
    })
    expect(found).toEqual([])
  })

  it('are indexed in the segment of their marker, and deleted with it', () => {
    const names = () => machine.names(DIRECTORY).filter((name) => name.endsWith('.txnindex'))
    expect(names()).toEqual(['00000000000000000006.txnindex', '00000000000000000008.txnindex'])
    log.moveStart(8)
    log.removeBelow(8)
    expect(names()).toEqual(['00000000000000000008.txnindex'])
  })

  it('are not indexed if the disk has no room for the entry or for the marker', async () => {
    write(log, 9)
    for (const full of ['.txnindex', '.log']) {
      machine.node.disk.injector = ({ kind, path }) =>
        kind === 'append' && path.endsWith(full) ? { kind: 'full' } : undefined
      expect(log.append(markerOf('ABORT', 9), 0)).toMatchObject({ kind: 'failed', error: { code: 'FULL' } })
      expect(machine.peek(transactionFile(12)).length).toBe(0)
    }
    machine.node.disk.injector = undefined
    end(log, 'ABORT', 9)
    expect(await aborted(log, 12)).toEqual([{ producerId: 9, firstOffset: 12 }])
    expect(machine.halts).toEqual([])
  })
})

async function expectSame(loaded: PartitionLog): Promise<void> {
  expect(loaded.endOffset).toBe(12)
  expect(loaded.lastStableOffset(12)).toBe(10)
  expect(await aborted(loaded)).toEqual([from7, from9])
  const open = loaded.producers.entries().map((entry) => [entry.producerId, entry.currentTransactionFirstOffset])
  expect(open.sort()).toEqual([
    [7, -1],
    [8, 10],
    [9, -1],
  ])
}

describe('a restarted broker knows the transactions', () => {
  async function close(): Promise<void> {
    await machine.run(log.prepareClose())
    await flush(machine, log)
    log.close()
  }

  it('after it was killed', async () => {
    await expectSame(await killAndLoad(machine, { settings }))
  })

  it('after a power loss, whatever happened to the indexes', async () => {
    await flush(machine, log)
    await machine.syncDirectory('')
    machine.crash('powerLoss')
    machine.startProcess()
    await expectSame(await load(machine, { settings }))
  })

  it('after a clean shutdown', async () => {
    await machine.syncDirectory('')
    await close()
    machine.crash('powerLoss')
    machine.startProcess()
    await expectSame(await load(machine, { settings, isClean: true }))
  })

  it.each([
    [
      'is removed, with the other indexes',
      (path: string) => {
        for (const each of [path, indexFile(6)]) machine.world.disk.remove(each)
      },
    ],
    ['is corrupt', (path: string) => machine.node.disk.rot(path, 25, 6)],
    [
      'is cut within an entry',
      (path: string) => {
        const handle = machine.world.disk.open(path, { create: false })
        handle.truncate(20)
        handle.close()
      },
    ],
  ])('after a clean shutdown, even if the index of a segment %s', async (_how, spoil) => {
    await close()
    const before = machine.peek(transactionFile(6))
    const loaded = await reloadAfter(machine, () => spoil(transactionFile(6)), { settings, isClean: true })
    await expectSame(loaded)
    expect(machine.peek(transactionFile(6))).toEqual(before)
  })

  it.each(['kill', 'powerLoss'] as const)('after a %s at any moment of rebuilding deleted indexes', async (how) => {
    await machine.syncDirectory('')
    await close()
    const clean = { settings, isClean: true }
    let isLoaded = false
    for (let events = 0; !isLoaded; events++) {
      const indexes = machine.names(DIRECTORY).filter((name) => name.endsWith('index'))
      for (const name of indexes) machine.world.disk.remove(file(name))
      await machine.syncDirectory(DIRECTORY)
      void startLoading(machine, clean).then(() => {
        isLoaded = true
      })
      await machine.runEvents(events)
      machine.crash(how)
      machine.startProcess()
      const loaded = await load(machine, clean)
      await expectSame(loaded)
      expect(machine.names(DIRECTORY)).not.toContain('rebuilding-indexes')
      loaded.close()
    }
  })

  it('after a power loss that kept their index but lost the log, and drops them', async () => {
    const loaded = await reloadAfter(machine, () => {
      for (const base of [0, 2, 4, 6, 8, 10]) machine.world.disk.remove(logFile(base))
      machine.world.disk.rename(transactionFile(6), transactionFile(0))
    })
    expect([loaded.endOffset, await aborted(loaded)]).toEqual([0, []])
  })

  it('whose first records are deleted', async () => {
    log.moveStart(8)
    log.removeBelow(8)
    const loaded = await killAndLoad(machine, { settings, startOffset: 8 })
    expect(loaded.lastStableOffset(12)).toBe(10)
    expect(await aborted(loaded, 8)).toEqual([from9])
  })
})

describe('a truncation', () => {
  it('reopens the transactions whose markers it removes', async () => {
    await machine.run(log.truncate(9))
    expect(log.lastStableOffset(9)).toBe(8)
    expect(await aborted(log)).toEqual([from7])
    end(log, 'COMMIT', 9)
    expect(log.lastStableOffset(10)).toBe(10)
    expect(await aborted(log)).toEqual([from7])
  })

  it('keeps transactions unstable whose markers are not below the high watermark', async () => {
    end(log, 'COMMIT', 8)
    await machine.run(log.truncate(10))
    expect(log.lastStableOffset(9)).toBe(8)
    expect(log.lastStableOffset(10)).toBe(10)
  })
})
