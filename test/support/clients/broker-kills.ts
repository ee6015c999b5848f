/**
 * A broker is killed (SIGKILL) again and again while clients produce to it, idempotently, and is started again each time.
 * Judged by `kill-judge.ts`. Several brokers: `cluster-kills.ts`.
 */

import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { consumed, judged } from './kill-judge.ts'
import { type Load, type LoadName, startLoad } from './kill-loads.ts'
import { KilledBroker, type Start } from './killed-broker.ts'

const TOPIC = 'load'
/** Records that each client must have been told of between two kills. */
const BETWEEN_KILLS = 50
const PROGRESS_TIMEOUT_MS = 60_000

export interface KillsOptions {
  /** For everything the broker writes. */
  readonly folder: string
  readonly clients: readonly LoadName[]
  readonly kills: number
  readonly partitions: number
  /** Told of each kill. */
  readonly tell?: (line: string) => void
}

export interface KillsReport {
  readonly starts: readonly Start[]
  /** Records that were acknowledged, by client. */
  readonly acknowledged: ReadonlyMap<LoadName, number>
  readonly found: number
  /** What should not be, in words; empty where all is well. */
  readonly wrong: readonly string[]
}

/** Kills as `options` say; every process has ended afterwards. */
export async function killBroker(options: KillsOptions): Promise<KillsReport> {
  const { folder, clients, partitions } = options
  const broker = await KilledBroker.start(join(folder, 'data'), TOPIC, partitions)
  try {
    const target = { bootstrap: broker.address, topic: TOPIC, partitions }
    const loads = new Map<LoadName, Load>()
    for (const name of clients) loads.set(name, await startLoad(name, target))
    const starts = await strike(broker, [...loads.values()], options)
    const wrong: string[] = []
    for (const problems of await Promise.all([...loads.values()].map((load) => load.end()))) wrong.push(...problems)
    const records = await consumed(broker.address, TOPIC, partitions)
    wrong.push(...judged(loads.values(), records))
    const acknowledged = new Map([...loads].map(([name, load]) => [name, load.acknowledged.size]))
    return { starts, acknowledged, found: records.length, wrong }
  } finally {
    await broker.end()
  }
}

async function strike(broker: KilledBroker, loads: readonly Load[], options: KillsOptions): Promise<Start[]> {
  const { kills, partitions, tell = () => undefined } = options
  const starts: Start[] = []
  for (let kill = 1; kill <= kills; kill++) {
    await Promise.all(loads.filter(({ times }) => times !== undefined).map((load) => progress(load)))
    // At another moment of the clients' and the broker's work each time.
    await pause((kill * 37) % 200)
    await broker.kill()
    const start = await broker.startAgain(TOPIC, partitions)
    starts.push(start)
    const { metadataMs, producedMs, processorMs } = start
    tell(
      `${kill}: metadata after ${metadataMs} ms, a record after ${producedMs} ms (${processorMs} ms of processor time)`,
    )
  }
  return starts
}

/** Waits until a client has more records acknowledged. @throws if that takes too long. */
async function progress({ acknowledged }: Load): Promise<void> {
  const before = acknowledged.size
  const until = Date.now() + PROGRESS_TIMEOUT_MS
  while (acknowledged.size < before + BETWEEN_KILLS) {
    if (Date.now() > until) throw new Error(`${acknowledged.size - before} records within a minute`)
    await pause(5)
  }
}
