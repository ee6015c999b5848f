/**
 * Measures the cleaner and the other periodic tasks of a broker with 200 and with 2 000 compacted logs.
 *
 * Fails if cleaning takes more than twice as long per log at the larger size, or if cleaning, flushes, checkpoints or
 * retention block the event loop for more than 100 ms. The broker runs in this process, on a temporary directory.
 */

import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause, setImmediate as turn } from 'node:timers/promises'
import { Broker } from '../../src/broker/broker.ts'
import type { Partition } from '../../src/broker/replication/partition.ts'
import { Client } from '../../src/client/client.ts'
import { encodeBatch } from '../../src/protocol/record-batch-encode.ts'
import { createRealWorld } from '../../src/real/world.ts'
import type { World } from '../../src/world/world.ts'
import { count, endWhenInterrupted, print, program } from '../runner/program.ts'

const RATIO_MAX = 2
const BLOCKED_MS_MAX = 100
const PHASE_MS_MAX = 600_000
const DAY_MS = 86_400_000
const SCHEDULER_STATISTICS = '/proc/thread-self/schedstat'
const hasSchedulerStatistics = existsSync(SCHEDULER_STATISTICS)

const TOPIC_CONFIGS = {
  'cleanup.policy': 'compact,delete',
  'internal.segment.bytes': '1000',
  'file.delete.delay.ms': '1000',
}
const FREQUENT_TASKS = {
  'log.cleaner.backoff.ms': '500',
  'log.retention.check.interval.ms': '1000',
  'log.flush.interval.ms': '1000',
  'log.flush.offset.checkpoint.interval.ms': '1000',
  'replica.high.watermark.checkpoint.interval.ms': '1000',
}

interface Phase {
  readonly name: string
  readonly msPerLog: number
  readonly cpuMsPerLog: number
  readonly blockedMs: number
  /** The most CPU time of one block. If it is much lower than `blockedMs`, the thread was waiting for the disk. */
  readonly busyMs: number
}

interface Running {
  readonly broker: Broker
  readonly world: World
  /** Sets the broker's wall clock forward. */
  readonly skip: (ms: number) => void
}

const { logs } = program('log-scale', 'Measures the periodic tasks of a broker with many compacted logs.')
  .option('--logs <n>', 'the larger number of logs; the smaller is a tenth of it', count, 2000)
  .parse()
  .opts<{ readonly logs: number }>()

endWhenInterrupted()
const root = mkdtempSync(join(tmpdir(), 'samsa-log-scale-'))
process.on('exit', () => rmSync(root, { recursive: true, force: true }))

const tenth = Math.ceil(logs / 10)
await measure('warm-up', tenth)
const few = await measure('few', tenth)
const many = await measure('many', logs)
const ratio = many[0]!.msPerLog / few[0]!.msPerLog
const blockedMs = Math.max(...[...few, ...many].map((phase) => phase.blockedMs))
print(
  `Cleaning takes ${ratio.toFixed(2)} times as long per log with ${logs} logs as with ${tenth} (limit ${RATIO_MAX}).`,
)
print(`The event loop was blocked for at most ${Math.round(blockedMs)} ms (limit ${BLOCKED_MS_MAX}).`)
process.exitCode = ratio <= RATIO_MAX && blockedMs <= BLOCKED_MS_MAX ? 0 : 1

async function measure(name: string, size: number): Promise<Phase[]> {
  const directory = join(root, name)
  await withBroker(directory, { 'log.cleaner.enable': 'false' }, (running) => fill(running, size))
  const phases = await withBroker(directory, FREQUENT_TASKS, async ({ broker, world, skip }) => {
    const all = [...broker.partitions.all()]
    // The time until the cleaner first wakes up does not count.
    await until(() => all.some(({ log }) => log.cleanedTo > 0))
    const cleaning = await phase('cleaning', size, () => until(() => all.every(({ log }) => log.cleanedTo > 0)))
    const flushing = await phase('flushes and checkpoints', size, async () => {
      await appendToEach(world, all, 1)
      await until(() => all.every(({ log }) => log.flushedEnd === log.endOffset))
      await pause(1500)
    })
    const retention = await phase('retention', size, () => {
      skip(30 * DAY_MS)
      return until(() => all.every(({ log }) => log.segments[0]!.baseOffset === log.endOffset))
    })
    return [cleaning, flushing, retention]
  })
  for (const { name: task, msPerLog, cpuMsPerLog, blockedMs, busyMs } of name === 'warm-up' ? [] : phases) {
    const times = `${msPerLog.toFixed(2)} ms per log (${cpuMsPerLog.toFixed(2)} ms of CPU)`
    print(
      `${size} logs, ${task}: ${times}, longest block ${Math.round(blockedMs)} ms (${Math.round(busyMs)} ms of CPU)`,
    )
  }
  return phases
}

async function withBroker<T>(
  directory: string,
  settings: Readonly<Record<string, string>>,
  use: (running: Running) => Promise<T>,
): Promise<T> {
  const real = createRealWorld({
    directory,
    onHalt: (reason) => {
      throw reason
    },
  })
  let skippedMs = 0
  const clock: World['clock'] = {
    wallMs: () => real.clock.wallMs() + skippedMs,
    monotonicUs: () => real.clock.monotonicUs(),
    setTimer: (delayUs, fire) => real.clock.setTimer(delayUs, fire),
  }
  const world = { ...real, clock }
  const broker = await Broker.start(world, { listen: { host: '127.0.0.1', port: 0 }, settings })
  const skip = (ms: number): void => {
    skippedMs += ms
  }
  const result = await use({ broker, world, skip })
  await broker.stop()
  real.close()
  return result
}

/** Creates the logs, each with one full segment of duplicate keys. */
async function fill({ broker, world }: Running, size: number): Promise<void> {
  const client = new Client(world, { bootstrap: [broker.address], clientId: 'log-scale' })
  for (let from = 0; from < size; from += 100) {
    const topic = { name: `table-${from}`, numPartitions: Math.min(100, size - from), configs: TOPIC_CONFIGS }
    const [outcome] = await client.createTopics([topic])
    if (outcome?.kind !== 'created') throw new Error(`${topic.name} was not created: ${JSON.stringify(outcome)}`)
  }
  await client.close()
  await until(() => [...broker.partitions.all()].filter(({ isLeader }) => isLeader).length === size)
  await appendToEach(world, [...broker.partitions.all()], 6)
}

async function appendToEach(
  { clock, codecs }: World,
  partitions: readonly Partition[],
  batches: number,
): Promise<void> {
  for (const partition of partitions) {
    for (let index = 0; index < batches; index++) {
      const records = [{ timestamp: clock.wallMs(), key: Uint8Array.of(index % 2), value: new Uint8Array(100) }]
      const { kind } = partition.asLeader.append(encodeBatch({ baseOffset: 0, records }, codecs.crc32c))
      if (kind !== 'appended') throw new Error(`an append to ${partition.log.directory} was ${kind}`)
    }
    await turn()
  }
}

async function phase(name: string, size: number, run: () => Promise<void>): Promise<Phase> {
  const startMs = performance.now()
  const startCpu = process.cpuUsage()
  let tick = threadTimes()
  let blockedMs = 0
  let busyMs = 0
  const ticks = setInterval(() => {
    const now = threadTimes()
    blockedMs = Math.max(blockedMs, now.elapsedMs - tick.elapsedMs)
    busyMs = Math.max(busyMs, now.cpuMs - tick.cpuMs)
    tick = now
  }, 5)
  await run()
  clearInterval(ticks)
  const { user, system } = process.cpuUsage(startCpu)
  return {
    name,
    msPerLog: (performance.now() - startMs) / size,
    cpuMsPerLog: (user + system) / 1000 / size,
    blockedMs,
    busyMs,
  }
}

/** On Linux, the elapsed time excludes the time in which this thread was ready but other processes had the CPU. */
function threadTimes(): { readonly elapsedMs: number; readonly cpuMs: number } {
  const statistics = hasSchedulerStatistics ? readFileSync(SCHEDULER_STATISTICS, 'utf8').split(' ').map(Number) : []
  const [ranNs = Number.NaN, waitedNs = 0] = statistics
  return { elapsedMs: performance.now() - waitedNs / 1e6, cpuMs: ranNs / 1e6 }
}

async function until(holds: () => boolean): Promise<void> {
  for (const deadlineMs = performance.now() + PHASE_MS_MAX; !holds(); await pause(10)) {
    if (performance.now() > deadlineMs) throw new Error(`a phase did not finish within ${PHASE_MS_MAX / 1000} s`)
  }
}
