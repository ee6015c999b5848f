import { beforeEach, describe, expect, it } from 'vitest'
import { LogDirectory } from '../../../../../src/broker/log/directory/log-directory.ts'
import type { PartitionLog } from '../../../../../src/broker/log/partition-log.ts'
import { logRules } from '../../../../../src/broker/log/rules.ts'
import { Observer } from '../../../../../src/broker/observe/observer.ts'
import {
  appendAll,
  bytesOf,
  configOf,
  flush,
  replicate,
  text,
  valuesOf,
} from '../../../../../src/properties/fixtures/log-fixture.ts'
import { SimulatedMachine } from '../../../../../src/properties/fixtures/simulated-machine.ts'
import type { Uuid } from '../../../../../src/protocol/uuid.ts'
import { promised } from '../../../../../src/world/promises.ts'

const topicId = 'oNQbK3Q1TxiKpGVDqZ3CQA' as Uuid
const config = configOf({ 'segment.bytes': '100' })

let machine: SimulatedMachine

beforeEach(() => {
  machine = new SimulatedMachine()
})

/** The lines of a checkpoint that Kafka uses. It checks the version and the count, as Kafka does. */
function entriesIn(checkpoint: string): string[] {
  const [version, count, ...lines] = text(machine.peek(checkpoint)).slice(0, -1).split('\n')
  expect([version, count]).toEqual(['0', String(lines.length)])
  for (const line of lines) expect(line).toMatch(/^\S+ \d+ \d+$/)
  return lines.filter((line) => !line.startsWith('#'))
}

function open(): Promise<LogDirectory> {
  const { world } = machine
  return LogDirectory.open({ world, observer: new Observer(world.trace), rules: logRules, nodeId: 1 })
}

/** A start that loads the logs there are. */
async function start(): Promise<LogDirectory> {
  const directory = await open()
  await directory.start(async () => {
    for (const { directory: name } of await directory.partitionDirectories()) await directory.load(name, config)
  })
  return directory
}

const restart = (how: 'kill' | 'powerLoss'): Promise<LogDirectory> => {
  machine.crash(how)
  machine.startProcess()
  return machine.run(start())
}

describe('a clean stop', () => {
  let directory: LogDirectory
  let log: PartitionLog

  beforeEach(async () => {
    directory = await machine.run(start())
    log = directory.create('orders-0', topicId, configOf())
    appendAll(log, [{ timestamp: 1000 }, { timestamp: 2000 }, { timestamp: 3000 }])
  })

  it('waits for a truncation, and then indexes the largest remaining timestamp', async () => {
    await machine.run(Promise.all([log.truncate(2), directory.stop()]))
    expect(entriesIn('recovery-point-offset-checkpoint')).toEqual(['orders 0 2'])
    expect(log.segments[0]!.times.lastKey).toBe(2000)
    expect(machine.names('orders-0')).toContain('00000000000000000002.snapshot')
  })

  it('waits for a restart, and covers the batch that a follower appends after it', async () => {
    const restarted = log.beginAt(10).then(() => replicate(log, [{}]))
    await machine.run(Promise.all([restarted, directory.stop()]))
    expect(entriesIn('recovery-point-offset-checkpoint')).toEqual(['orders 0 11'])
    expect(machine.names('')).toContain('.kafka_cleanshutdown')
  })

  it('waits until a removed log has ended its I/O and is renamed', async () => {
    machine.node.disk.injector = ({ kind, path }) =>
      kind === 'sync' && path.startsWith('orders-0/') ? { kind: 'delay', us: 5_000_000 } : undefined
    log.flush()
    directory.remove(log, 60_000, () => undefined)
    await machine.run(directory.stop())
    machine.crash('powerLoss')
    machine.startProcess()
    expect(machine.names('')).toContain('.kafka_cleanshutdown')
    expect(machine.names('')).not.toContain('orders-0')
  })

  it('skips a log that is removed when its truncation ends', async () => {
    const removed = log.truncate(2).then(() => directory.remove(log, 0, () => undefined))
    await machine.run(Promise.all([removed, directory.stop()]))
    expect(text(machine.peek('recovery-point-offset-checkpoint'))).toBe('0\n0\n')
    expect(machine.names('')).toContain('.kafka_cleanshutdown')
  })
})

describe.each(['kill', 'powerLoss'] as const)('a log that restarts at its end, after a %s', (how) => {
  async function flushedLog(): Promise<PartitionLog> {
    const log = (await machine.run(start())).create('orders-0', topicId, config)
    const batches = [0, 1, 2].map((baseSequence) => ({ producerId: 7, producerEpoch: 0, baseSequence }))
    replicate(log, batches, 2)
    await flush(machine, log)
    return log
  }

  async function loaded() {
    machine.crash(how)
    machine.startProcess()
    const directory = await machine.run(open())
    const logs: PartitionLog[] = []
    await machine.run(directory.start(async () => void logs.push(await directory.load('orders-0', config))))
    const { startOffset, endOffset, producers, epochs } = logs[0]!
    return `[${startOffset}, ${endOffset}), ${producers.size} producers, epochs ${epochs.entries.map(({ epoch }) => epoch)}`
  }

  it('at any step is whole or empty, and ends where it did', async () => {
    const outcomes = new Set<string>()
    for (let events = 0, isDone = false; !isDone; events++) {
      machine = new SimulatedMachine(events)
      void (await flushedLog()).beginAt(3).then(() => {
        isDone = true
      })
      await machine.runEvents(events)
      outcomes.add(await loaded())
    }
    expect([...outcomes]).toEqual(['[0, 3), 1 producers, epochs 2', '[3, 3), 0 producers, epochs '])
  })

  it('keeps what it has appended since', async () => {
    const log = await flushedLog()
    await machine.run(log.beginAt(3))
    replicate(log, [{ producerId: 8, producerEpoch: 0, baseSequence: 0 }], 3)
    await flush(machine, log)
    expect(text(machine.peek('recovery-point-offset-checkpoint'))).toContain('#restart#orders 0 3')
    expect(await loaded()).toBe('[3, 4), 1 producers, epochs 3')
  })
})

describe('the clean-shutdown marker', () => {
  it('is written by a stop, and durably removed before anything is loaded', async () => {
    const first = await machine.run(start())
    expect(first.isClean).toBe(false)
    first.create('orders-0', topicId, config)
    await machine.run(first.stop())
    expect(text(machine.peek('.kafka_cleanshutdown'))).toBe('{"version":0,"brokerEpoch":-1}')

    machine.crash('powerLoss')
    machine.startProcess()
    const second = await machine.run(open())
    expect(second.isClean).toBe(true)
    const started = second.start(async () => machine.crash('powerLoss'))
    started.catch(() => undefined)
    await machine.runAll()
    expect(machine.node.disk.files()).not.toContain('.kafka_cleanshutdown')
  })

  it('passes the broker epoch to the next start only', async () => {
    const first = await machine.run(start())
    expect(first.previousBrokerEpoch).toBe(-1)
    await machine.run(first.stop(42))
    machine.crash('kill')
    machine.startProcess()
    expect((await machine.run(start())).previousBrokerEpoch).toBe(42)
    expect((await restart('kill')).previousBrokerEpoch).toBe(-1)
  })

  it.each(['', '{"version":0}', '{"version":0,"brokerEpoch":-1}', '{"brokerEpoch":99999999999999999}'])(
    'counts as present, without an epoch, if it holds %j',
    async (content) => {
      await machine.run(open())
      machine.crash('kill')
      machine.startProcess()
      await machine.place('.kafka_cleanshutdown', bytesOf(content))
      expect(await machine.run(open())).toMatchObject({ isClean: true, previousBrokerEpoch: -1 })
    },
  )

  it('is not left by a kill', async () => {
    await machine.run(start())
    expect((await restart('kill')).isClean).toBe(false)
  })
})

describe('the lock', () => {
  it('keeps a second process out, and ends with the first', async () => {
    await machine.run(start())
    await expect(machine.run(start())).rejects.toThrow('stop the other process or use another directory')
    await restart('kill')
  })
})

describe('checkpoints', () => {
  it('hold recovery points and starts of all logs, in Kafka’s form', async () => {
    const directory = await machine.run(start())
    const log = directory.create('orders-0', topicId, config)
    directory.create('orders-1', topicId, config)
    appendAll(log, [{}, {}, {}])
    await flush(machine, log)
    log.moveStart(1)
    directory.removeDeleted(1)
    await machine.runAll()
    await machine.run(
      new Promise<void>((resolve) => directory.checkpoint(() => resolve(machine.world.promises.mark()))),
    )
    expect(entriesIn('recovery-point-offset-checkpoint')).toEqual(['orders 0 3', 'orders 1 0'])
    expect(entriesIn('log-start-offset-checkpoint')).toEqual(['orders 0 1', 'orders 1 0'])
    expect(machine.names('orders-0')).not.toContain('00000000000000000000.log')
  })

  it('written during a start keep the entries of logs that are not loaded yet', async () => {
    const directory = await machine.run(start())
    const log = directory.create('orders-0', topicId, config)
    appendAll(log, [{}, {}, {}])
    await flush(machine, log)
    log.moveStart(2, 'keep')
    await machine.run(directory.stop())
    machine.crash('kill')
    machine.startProcess()
    const next = await machine.run(open())
    const started = next.start(async () => {
      next.checkpoint(() => machine.crash('kill'))
    })
    started.catch(() => undefined)
    await machine.runAll()
    expect(entriesIn('recovery-point-offset-checkpoint')).toEqual(['orders 0 3'])
    expect(entriesIn('log-start-offset-checkpoint')).toEqual(['orders 0 2'])
  })

  it('have the start offset that the previous process persisted', async () => {
    const directory = await machine.run(start())
    const log = directory.create('orders-0', topicId, config)
    appendAll(log, [{}, {}, {}])
    await flush(machine, log)
    log.moveStart(2, 'keep')
    await machine.run(directory.stop())
    machine.crash('powerLoss')
    machine.startProcess()
    const next = await machine.run(open())
    let loaded: PartitionLog | undefined
    await machine.run(
      next.start(async () => {
        loaded = await next.load('orders-0', config)
      }),
    )
    next.checkpointStart(loaded!, () => undefined)
    await machine.runAll()
    expect(next.checkpointedStart(loaded!)).toBe(2)
  })

  it('are written empty at the first start', async () => {
    await machine.run(start())
    expect(text(machine.peek('recovery-point-offset-checkpoint'))).toBe('0\n0\n')
  })

  it('of the cleaner are kept, except for logs that were removed or truncated', async () => {
    const directory = await machine.run(start())
    for (const name of ['orders-0', 'orders-1']) {
      const log = directory.create(name, topicId, config)
      appendAll(log, [{}, {}, {}])
      await flush(machine, log)
    }
    await machine.run(directory.stop())
    machine.crash('kill')
    machine.startProcess()
    await machine.place('cleaner-offset-checkpoint', bytesOf('0\n3\norders 0 3\norders 1 2\ngone 0 9\n'))
    const logs = await machine.run(open())
    const loaded: PartitionLog[] = []
    await machine.run(
      logs.start(async () => {
        for (const name of ['orders-0', 'orders-1']) loaded.push(await logs.load(name, config))
      }),
    )
    await machine.run(loaded[0]!.truncate(1))
    expect(entriesIn('cleaner-offset-checkpoint')).toEqual(['orders 0 1', 'orders 1 2'])
  })

  it('are emptied if all the logs that they name are gone', async () => {
    await machine.run((await machine.run(start())).stop())
    machine.crash('kill')
    machine.startProcess()
    await machine.place('cleaner-offset-checkpoint', bytesOf('0\n1\ngone 0 9\n'))
    await machine.run(start())
    expect(text(machine.peek('cleaner-offset-checkpoint'))).toBe('0\n0\n')
  })

  it('of a missing log are dropped before a new log gets its name', async () => {
    const directory = await machine.run(start())
    const log = directory.create('orders-0', topicId, config)
    appendAll(log, [{}, {}, {}])
    await flush(machine, log)
    log.moveStart(3)
    directory.removeDeleted(1)
    await machine.runAll()
    await machine.run(directory.stop())
    expect(entriesIn('log-start-offset-checkpoint')).toEqual(['orders 0 3'])
    machine.crash('kill')
    machine.startProcess()
    machine.world.disk.remove('orders-0')

    const next = await machine.run(open())
    await machine.run(
      next.start(async () => {
        await next.forgetMissingLogs(new Set())
        expect(text(machine.peek('log-start-offset-checkpoint'))).toBe('0\n0\n')
        appendAll(next.create('orders-0', topicId, config), [{ values: ['new'] }])
      }),
    )
    machine.crash('kill')
    machine.startProcess()
    const third = await machine.run(open())
    const range: number[] = []
    await machine.run(
      third.start(async () => {
        const { startOffset, endOffset } = await third.load('orders-0', config)
        range.push(startOffset, endOffset)
      }),
    )
    expect(range).toEqual([0, 1])
  })
})

describe('directories of partitions', () => {
  it('are found with their topics; the metadata log is not one of them', async () => {
    const directory = await machine.run(start())
    directory.create('orders-0', topicId, config)
    directory.create('__cluster_metadata-0', topicId, config)
    machine.world.disk.makeDirectory('a-b-12')
    machine.world.disk.makeDirectory('diary')
    expect(await machine.run(directory.partitionDirectories())).toEqual([
      { directory: 'a-b-12', topicId: undefined },
      { directory: 'orders-0', topicId },
    ])
  })

  it.for(['partition.metadata', '.log', '.index', '.timeindex'])(
    'can be created again and removed after the disk had no room for %s',
    async (file) => {
      const directory = await machine.run(start())
      const { disk } = machine.node
      disk.injector = ({ kind, path }) => (kind === 'create' && path.endsWith(file) ? { kind: 'full' } : undefined)
      expect(() => directory.create('orders-0', topicId, config)).toThrow(/no space/)
      expect([...disk.openFiles].map(({ path }) => path).filter((path) => path.startsWith('orders-0'))).toEqual([])
      disk.injector = undefined
      directory.remove(directory.create('orders-0', topicId, config), 0, () => undefined)
      await machine.runAll()
      expect(machine.names('').filter((name) => name.startsWith('orders-0'))).toEqual([])
    },
  )

  it('are removed without syncing their remaining files, so that the name is soon free again', async () => {
    const directory = await machine.run(start())
    const log = directory.create('orders-0', topicId, config)
    appendAll(log, Array(30).fill({}))
    const synced: string[] = []
    machine.node.disk.injector = ({ kind, path }) => void (kind === 'sync' && synced.push(path))
    const ended: string[] = []
    log.flush(() => ended.push('flush'))
    directory.remove(log, 0, () => ended.push('removal'))
    await machine.runAll()
    expect(ended).toEqual(['flush', 'removal'])
    expect(synced.filter((path) => /\.log$|index$/.test(path))).toEqual([])
    expect([log.flushedEnd, log.isClosed]).toEqual([0, true])
  })

  it.for(['kill', 'nothing'])(
    'that are deleted before the checkpoints forget them do not look lost: %s',
    async (end) => {
      const first = await machine.run(start())
      appendAll(first.create('orders-0', topicId, config), [{ values: ['a'] }])
      await machine.run(first.stop())
      machine.crash('kill')
      machine.startProcess()
      const directory = await machine.run(open())
      let log: PartitionLog
      await machine.run(
        directory.start(async () => {
          log = await directory.load('orders-0', config)
        }),
      )
      machine.node.disk.injector = ({ kind }) => (kind === 'sync' ? { kind: 'delay', us: 5_000_000 } : undefined)
      directory.remove(log!, 0, () => undefined)
      const { clock, promises } = machine.world
      await machine.run(promised(promises, (done) => clock.setTimer(1_000_000, () => done(undefined, undefined))))
      expect(entriesIn('recovery-point-offset-checkpoint')).toEqual(['orders 0 1'])
      expect(machine.node.disk.files().filter((path) => path.startsWith('orders-0'))).toEqual([])
      if (end === 'kill') {
        machine.crash('kill')
        machine.startProcess()
        const next = await machine.run(open())
        await machine.run(next.start(async () => expect(next.hadRecords('orders-0')).toBe(false)))
      } else {
        await machine.runAll()
        expect(machine.names('').filter((name) => name.startsWith('orders-0'))).toEqual([])
      }
    },
  )

  it('without an owner are set aside, and nothing is deleted', async () => {
    const directory = await machine.run(start())
    await machine.place('orders-0/00000000000000000000.log', bytesOf('precious'))
    directory.setAside('orders-0')
    await machine.place('orders-0/00000000000000000000.log', bytesOf('too'))
    directory.setAside('orders-0')
    expect(text(machine.peek('orders-0.0-stray/00000000000000000000.log'))).toBe('precious')
    expect(text(machine.peek('orders-0.1-stray/00000000000000000000.log'))).toBe('too')
  })
})

it('flushed records survive a power loss, even in a partition that was just created', async () => {
  const directory = await machine.run(start())
  const log = directory.create('orders-0', topicId, config)
  appendAll(log, [{ values: ['a'] }, { values: ['b'] }])
  await flush(machine, log)
  machine.crash('powerLoss')
  machine.startProcess()
  const next = await machine.run(open())
  const found = await machine.run(next.partitionDirectories())
  expect(found).toEqual([{ directory: 'orders-0', topicId }])
  expect(await valuesOf(machine, await machine.run(next.load('orders-0', config)))).toEqual(['a', 'b'])
})
