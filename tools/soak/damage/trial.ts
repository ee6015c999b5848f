/** One trial: copy the prepared files, damage one, start the nodes, use the cluster, stop it, and judge the files. */

import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Dice } from '../hostile/dice.ts'
import { Clients, type Experience } from './clients.ts'
import { chooseDamage, type Damage, type DamageKind } from './damages.ts'
import { missingRecords } from './judge.ts'
import { type Exit, IDS, Nodes } from './nodes.ts'
import { Patience } from './patience.ts'
import { type Prepared, STOPS } from './prepare.ts'
import { Requests } from './requests.ts'
import { unflushedLossOf } from './unflushed-loss.ts'
import { ALL_TOPICS } from './workload.ts'

/** Long enough for a node to load its files and begin an election. */
const ALONE_MS = 300

export interface Trial {
  readonly prepared: Prepared
  readonly victim: number
  /** Undefined in a control trial. */
  readonly damage: Damage | undefined
  readonly order: readonly number[]
  /** Whether the first node is alone for a moment. */
  readonly isFirstAlone: boolean
  /** Whether the last node starts only after the others have fenced it. */
  readonly isLastLate: boolean
}

export interface Outcome extends Experience {
  /** The acknowledged records that have left intact replicas, except those in `unflushed`. */
  readonly lost: readonly string[]
  /** Those that have left them as after a power loss of the only in-sync replica; see `unflushed-loss.ts`. */
  readonly unflushed: readonly string[]
  readonly crashes: readonly string[]
  readonly exits: readonly Exit[]
  /** The nodes that neither became ready nor refused to start. */
  readonly unready: readonly number[]
  readonly leaderless: readonly string[]
  /** How many partitions the damaged node led when the clients began. */
  readonly led: number
  /** The acknowledged records that the damaged node lacks at the end. */
  readonly unrepaired: readonly string[]
}

export interface TrialOptions {
  /** The trial replaces this directory. */
  readonly folder: string
  /** How long the trial waits for the cluster to settle. Clients retry for half as long. */
  readonly patienceMs: number
  readonly onLine: (line: string) => void
}

/** With no kinds of damage, the trial is a control. */
export function chooseTrial(prepared: Prepared, kinds: readonly DamageKind[], dice: Dice): Trial {
  const victim = dice.oneOf<number>(STOPS[prepared.stop].victims)
  const order: number[] = []
  for (const id of IDS) order.splice(dice.below(order.length + 1), 0, id)
  const isFirstAlone = dice.onceIn(2) && order[0] === victim
  const isLastLate = dice.onceIn(3)
  const damage = kinds.length === 0 ? undefined : chooseDamage(join(prepared.folder, String(victim)), kinds, dice)
  return { prepared, victim, damage, order, isFirstAlone, isLastLate }
}

export async function runTrial(trial: Trial, { folder, patienceMs, onLine }: TrialOptions): Promise<Outcome> {
  const { prepared, victim, damage } = trial
  const { ports, ledger } = prepared
  copyAndDamage(trial, folder)
  const nodes = new Nodes({ folder, ports, isNew: false, onLine })
  const requests = new Requests(nodes, ports)
  try {
    const settle = () => new Patience(patienceMs).until(() => requests.isSettled(ALL_TOPICS))
    await startInOrder(trial, nodes, requests, patienceMs)
    const hasSettled = (await settle()) === true
    onLine(`the cluster has ${hasSettled ? '' : 'not '}settled; node ${victim} becomes leader wherever it is in sync`)
    const retryMs = nodes.ready.length === 0 ? 0 : patienceMs / 2
    await new Patience(retryMs).until(() => requests.moveLeaders(() => victim))
    const led = ALL_TOPICS.filter((topic) => requests.leaderOf(topic) === victim).length
    onLine(`the clients begin; node ${victim} leads ${led} of ${ALL_TOPICS.length} partitions`)
    const clients = new Clients(requests, ledger, retryMs)
    await clients.run(damage && /^(.*)-0\//.exec(damage.path)?.[1])
    // The clients may have made the node notice its damage, and begin a repair.
    if (hasSettled) await settle()
    await requests.view()
    const leaderless = ALL_TOPICS.filter((topic) => !nodes.ready.includes(requests.leaderOf(topic)))
    const unready = nodes.running.filter((id) => !nodes.ready.includes(id))
    onLine('the nodes stop')
    await nodes.stop(IDS, patienceMs / 2)
    const unrepaired = missingRecords(ledger, nodes.directoryOf(victim))
    const { crashes, exits } = nodes
    return { crashes, exits, unready, leaderless, led, unrepaired, ...lossesOf(trial, nodes), ...clients.experience }
  } finally {
    requests.close()
    nodes.close()
  }
}

function lossesOf({ prepared, victim, damage }: Trial, nodes: Nodes): Pick<Outcome, 'lost' | 'unflushed'> {
  const loss = damage && unflushedLossOf(join(prepared.folder, String(victim)), victim, damage)
  const isUnflushed = (topic: string, offset: number): boolean => topic === loss?.topic && offset >= loss.fromOffset
  const missing = (counts: typeof isUnflushed): string[] =>
    IDS.filter((id) => id !== victim).flatMap((id) =>
      missingRecords(prepared.ledger, nodes.directoryOf(id), counts).map((text) => `node ${id}, ${text}`),
    )
  return { lost: missing((topic, offset) => !isUnflushed(topic, offset)), unflushed: missing(isUnflushed) }
}

function copyAndDamage({ prepared, victim, damage }: Trial, folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  cpSync(prepared.folder, folder, { recursive: true })
  if (damage === undefined) return
  const path = join(folder, String(victim), damage.path)
  if (damage.bytes === undefined) rmSync(path)
  else writeFileSync(path, damage.bytes)
}

async function startInOrder(trial: Trial, nodes: Nodes, requests: Requests, patienceMs: number): Promise<void> {
  const [first, second, last] = trial.order
  nodes.start(first!)
  if (trial.isFirstAlone) await sleep(ALONE_MS)
  nodes.start(second!)
  const isFenced = async (): Promise<boolean> =>
    nodes.ready.length === 2 && (await requests.view())?.brokers.includes(last!) === false
  if (trial.isLastLate) await new Patience(patienceMs).until(() => nodes.running.length < 2 || isFenced())
  nodes.start(last!)
}
