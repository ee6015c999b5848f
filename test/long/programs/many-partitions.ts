/**
 * Measures the start time and memory of a broker with up to 10 000 partitions.
 *
 * A start is complete when every partition has a leader. It is measured after a clean shutdown and after SIGKILL. If
 * SAMSA_APACHE_KAFKA is set, Apache Kafka is measured too, in turns.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { clusterLayout } from '../../../src/bench/targets/cluster-layout.ts'
import { listenerOf, processUsage } from '../../../src/bench/targets/process-usage.ts'
import { Client } from '../../../src/client/client.ts'
import { createRealWorld } from '../../../src/real/world.ts'
import { apacheKafka } from '../../support/processes/commands.ts'
import { freePort } from '../../support/processes/free-port.ts'
import { count, endWhenInterrupted, median, print, program } from './program.ts'

const TOPIC_PARTITIONS_MAX = 1000
const AGAIN_MS = 20
const START_MS_MAX = 300_000
const bin = fileURLToPath(new URL('../../../bin/samsa.js', import.meta.url))

interface Make {
  readonly name: string
  readonly command: string
  readonly args: (directory: string, port: number) => readonly string[]
}

const makes: readonly Make[] = [
  {
    name: 'samsa',
    command: process.execPath,
    args: (directory, port) => [bin, 'up', '--dir', directory, '--port', String(port)],
  },
  ...(apacheKafka === undefined
    ? []
    : [
        {
          name: 'Apache Kafka',
          command: apacheKafka,
          args: (directory: string, port: number) => ['broker', directory, '--port', String(port), '--keep'],
        },
      ]),
]

const { sizes, rounds } = program('many-partitions', 'Measures what partitions cost a broker that starts.')
  .option('--sizes <list>', 'how many partitions', (text) => text.split(',').map(count), [100, 1000, 10_000])
  .option('--rounds <n>', 'how often each is started', count, 3)
  .parse()
  .opts<{ readonly sizes: readonly number[]; readonly rounds: number }>()

const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
const running = new Set<ChildProcess>()
process.on('exit', () => {
  for (const child of running) end(child, 'SIGKILL')
})
endWhenInterrupted()

for (const size of sizes) {
  for (const make of makes) {
    const directory = mkdtempSync(join(tmpdir(), 'samsa-partitions-'))
    try {
      await measure(make, size, directory)
    } finally {
      rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
    }
  }
}
world.close()

async function measure(make: Make, size: number, directory: string): Promise<void> {
  const port = await freePort()
  let child = await started(make, directory, port)
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'partitions' })
  await createAll(client, size)
  client.close()
  await allLed(port, size)
  const cleanMs: number[] = []
  const killedMs: number[] = []
  const resident: number[] = []
  for (let round = 0; round < rounds; round++) {
    for (const [signal, took] of [['SIGTERM', cleanMs] as const, ['SIGKILL', killedMs] as const]) {
      await ended(child, signal)
      const from = performance.now()
      child = await started(make, directory, port)
      await allLed(port, size)
      took.push(Math.round(performance.now() - from))
      resident.push(processUsage(listenerOf(port) ?? 0)?.residentBytes ?? 0)
    }
  }
  await ended(child, 'SIGKILL')
  const mb = Math.round(median(resident) / 1e6)
  print(
    `${size} partitions, ${make.name}: ready ${median(cleanMs)} ms after a clean stop, ${median(killedMs)} ms after SIGKILL; ${mb} MB resident`,
  )
}

async function ledPartitions(port: number, size: number): Promise<number> {
  let led = 0
  for (const { name } of topicsOf(size)) {
    const layout = await clusterLayout(world, { address: { host: '127.0.0.1', port } }, name).catch(() => undefined)
    led += layout?.leaders.length ?? 0
  }
  return led
}

/** Topic by topic: a request that makes more than 10 000 records is refused. */
async function createAll(client: Client, size: number): Promise<void> {
  for (const { name, partitions } of topicsOf(size)) {
    const [outcome] = await client.createTopics([{ name, numPartitions: partitions, replicationFactor: 1 }], {
      timeoutMs: START_MS_MAX,
    })
    if (outcome?.kind !== 'created') throw new Error(outcome?.message)
  }
}

function topicsOf(size: number): readonly { readonly name: string; readonly partitions: number }[] {
  return Array.from({ length: Math.ceil(size / TOPIC_PARTITIONS_MAX) }, (_, index) => ({
    name: `many-${index}`,
    partitions: Math.min(TOPIC_PARTITIONS_MAX, size - index * TOPIC_PARTITIONS_MAX),
  }))
}

/** In a process group of its own, for a script may start the broker as a child. */
async function started({ command, args }: Make, directory: string, port: number): Promise<ChildProcess> {
  const child = spawn(command, args(directory, port), { stdio: 'ignore', detached: true })
  running.add(child)
  return child
}

async function ended(child: ChildProcess, signal: NodeJS.Signals): Promise<void> {
  const over = once(child, 'exit')
  end(child, signal)
  await over
  running.delete(child)
}

function end({ pid, exitCode, signalCode }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid !== undefined && exitCode === null && signalCode === null) process.kill(-pid, signal)
}

/** Asks until every partition has a leader that serves it. */
async function allLed(port: number, size: number): Promise<void> {
  const until = performance.now() + START_MS_MAX
  while (performance.now() < until) {
    if ((await ledPartitions(port, size)) === size) return
    await pause(AGAIN_MS)
  }
  throw new Error(`the partitions are not led after ${START_MS_MAX} ms`)
}
