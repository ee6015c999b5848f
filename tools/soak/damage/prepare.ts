/** Prepares the files of a stopped cluster, once for each way of stopping. Every trial works on a copy. */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type LogRecord, storedRecords } from './batches.ts'
import { isSame, missingRecords } from './judge.ts'
import { type Ledger, METADATA_TOPIC, OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from './ledger.ts'
import { IDS, Nodes } from './nodes.ts'
import { Requests } from './requests.ts'
import { ALL_TOPICS, HEALTHY_MS, must, Workload } from './workload.ts'

/** The nodes end in the order of their ids. If only one is killed, it gets the first damage. */
export const STOPS = {
  clean: { killed: [], victims: IDS },
  'killed-first': { killed: [1], victims: [1] },
  'killed-last': { killed: [3], victims: [3] },
  'all-killed': { killed: IDS, victims: IDS },
} as const satisfies Record<string, { readonly killed: readonly number[]; readonly victims: readonly number[] }>

export type Stop = keyof typeof STOPS

export interface Prepared {
  readonly stop: Stop
  /** It has the directories of the nodes. */
  readonly folder: string
  readonly ports: readonly number[]
  readonly ledger: Ledger
}

const ROUNDS = 4

/** Returns the data in `data/STOP`, and prepares it first if it is not there. */
export async function prepare(data: string, stop: Stop, ports: readonly number[]): Promise<Prepared> {
  const folder = join(data, stop)
  const ledgerPath = join(data, `${stop}.json`)
  if (!existsSync(ledgerPath)) {
    rmSync(folder, { recursive: true, force: true })
    writeFileSync(ledgerPath, JSON.stringify(await fillAndStop(folder, stop, ports)))
  }
  return { stop, folder, ports, ledger: JSON.parse(readFileSync(ledgerPath, 'utf8')) as Ledger }
}

async function fillAndStop(folder: string, stop: Stop, ports: readonly number[]): Promise<Ledger> {
  const lines: string[] = []
  const nodes = new Nodes({ folder, ports, isNew: true, onLine: (line) => lines.push(line) })
  const requests = new Requests(nodes, ports)
  try {
    const ledger = await fill(nodes, requests)
    await stopAll(nodes, requests, STOPS[stop].killed)
    const problems = [...nodes.crashes, ...IDS.flatMap((id) => missingRecords(ledger, nodes.directoryOf(id)))]
    if (problems.length > 0) throw new Error(`the cluster without damage failed: ${problems.join('; ')}`)
    for (const topic of [OFFSETS_TOPIC, TRANSACTIONS_TOPIC, METADATA_TOPIC])
      ledger.internal[topic] = onAll(nodes, topic)
    for (const [topic, entries] of Object.entries(ledger.topics))
      ledger.internal[topic] = onAll(nodes, topic).filter(({ offset }) =>
        entries.every((each) => each.offset !== offset),
      )
    return ledger
  } catch (error) {
    throw new Error(`the data for "${stop}" was not prepared. The last lines:\n${lines.slice(-30).join('\n')}`, {
      cause: error,
    })
  } finally {
    requests.close()
    nodes.close()
  }
}

async function fill(nodes: Nodes, requests: Requests): Promise<Ledger> {
  const startAll = (): Promise<boolean> => {
    for (const id of IDS) nodes.start(id)
    return must('start', () => nodes.ready.length === IDS.length)
  }
  const workload = new Workload(requests)
  await startAll()
  await workload.begin()
  for (let round = 0; round < ROUNDS; round++) {
    // A clean restart leaves checkpoints, which are out of date after a later kill.
    if (round === ROUNDS / 2) {
      await stopCleanly(nodes, IDS)
      await startAll()
    }
    await workload.round(round)
  }
  await workload.end()
  const { ledger } = workload
  const isCleaned = (id: number): boolean =>
    storedRecords(join(nodes.directoryOf(id), 'compacted-0')).size < ledger.topics['compacted']!.length
  const isComplete = (id: number): boolean =>
    isCleaned(id) && missingRecords(ledger, nodes.directoryOf(id)).length === 0
  await must(
    'compact and replicate',
    async () => unlessMoved(() => IDS.every(isComplete)) && requests.isSettled(ALL_TOPICS),
  )
  return ledger
}

async function stopAll(nodes: Nodes, requests: Requests, killed: readonly number[]): Promise<void> {
  if (killed.length === IDS.length) return nodes.kill(IDS)
  for (const id of IDS) {
    if (killed.includes(id)) nodes.kill([id])
    else await stopCleanly(nodes, [id])
    if (nodes.running.length > 1) await must('replace a node', () => requests.isSettled(ALL_TOPICS))
  }
}

async function stopCleanly(nodes: Nodes, ids: readonly number[]): Promise<void> {
  if (!(await nodes.stop(ids, HEALTHY_MS))) throw new Error(`the nodes ${ids} did not stop cleanly`)
}

/** Reads the files of running nodes. Returns false if the cleaner has just renamed one. */
function unlessMoved(check: () => boolean): boolean {
  try {
    return check()
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

function onAll(nodes: Nodes, topic: string): LogRecord[] {
  const replicas = IDS.map((id) => storedRecords(join(nodes.directoryOf(id), `${topic}-0`)))
  return [...replicas[0]!.values()].filter((record) =>
    replicas.every((each) => isSame(record, each.get(record.offset))),
  )
}
