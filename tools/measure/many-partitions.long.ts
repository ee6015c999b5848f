/**
 * Measures the start time and memory of a broker with up to 10 000 partitions.
 *
 * A start is complete when every partition has a leader. It is measured after a clean shutdown and after SIGKILL. If
 * SAMSA_APACHE_KAFKA is set, Apache Kafka is measured too, in turns.
 */

import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { clusterLayout } from '../../src/bench/targets/cluster-layout.ts'
import { processUsage } from '../../src/bench/targets/process-usage.ts'
import { Client } from '../../src/client/client.ts'
import { createRealWorld } from '../../src/real/world.ts'
import { freePort } from '../../test/support/processes/free-port.ts'
import { count, endWhenInterrupted, median, print, program } from '../runner/program.ts'
import { ComparedBroker, kindsHere } from '../runner/side-by-side.ts'

const TOPIC_PARTITIONS_MAX = 1000
const AGAIN_MS = 20
const START_MS_MAX = 300_000

const { sizes, rounds } = program('many-partitions', 'Measures what partitions cost a broker that starts.')
  .option('--sizes <list>', 'how many partitions', (text) => text.split(',').map(count), [100, 1000, 10_000])
  .option('--rounds <n>', 'how often each is started', count, 3)
  .parse()
  .opts<{ readonly sizes: readonly number[]; readonly rounds: number }>()

const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
let running: ComparedBroker | undefined
process.on('exit', () => running?.kill())
endWhenInterrupted()

for (const size of sizes) {
  for (const kind of kindsHere) {
    const directory = mkdtempSync(join(tmpdir(), 'samsa-partitions-'))
    try {
      running = new ComparedBroker(kind, await freePort(), directory)
      await measure(running, size)
    } finally {
      rmSync(directory, { recursive: true, force: true, maxRetries: 3 })
    }
  }
}
world.close()

async function measure(broker: ComparedBroker, size: number): Promise<void> {
  const { port } = broker
  await broker.start()
  const client = new Client(world, { bootstrap: [{ host: '127.0.0.1', port }], clientId: 'partitions' })
  await createAll(client, size)
  client.close()
  await allLed(port, size)
  const cleanMs: number[] = []
  const killedMs: number[] = []
  const resident: number[] = []
  for (let round = 0; round < rounds; round++) {
    for (const [signal, took] of [['SIGTERM', cleanMs] as const, ['SIGKILL', killedMs] as const]) {
      await broker.end(signal)
      const from = performance.now()
      // Apache Kafka's script reports a start late, so the time does not include waiting for that.
      const ledAt = allLed(port, size).then(() => performance.now())
      await broker.start()
      took.push(Math.round((await ledAt) - from))
      resident.push(processUsage(broker.pid)?.residentBytes ?? 0)
    }
  }
  await broker.end('SIGKILL')
  const mb = Math.round(median(resident) / 1e6)
  print(
    `${size} partitions, ${broker.name}: ready ${median(cleanMs)} ms after a clean stop, ${median(killedMs)} ms after SIGKILL; ${mb} MB resident`,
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

/** Asks until every partition has a leader that serves it. */
async function allLed(port: number, size: number): Promise<void> {
  const until = performance.now() + START_MS_MAX
  while (performance.now() < until) {
    if ((await ledPartitions(port, size)) === size) return
    await pause(AGAIN_MS)
  }
  throw new Error(`the partitions are not led after ${START_MS_MAX} ms`)
}
