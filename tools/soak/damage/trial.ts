/** One trial: copy the prepared files, damage some, kill and start the nodes, use the cluster, stop it, and judge the files. */

import { cpSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Dice } from '../hostile/dice.ts'
import { Clients, type Experience } from './clients.ts'
import { chooseDamages, type Damage, type DamageKind, topicOf } from './damages.ts'
import { describeMissing, missingRecords, recordsWithoutCopy } from './judge.ts'
import { type Exit, IDS, type Interruptions, Nodes } from './nodes.ts'
import { Patience } from './patience.ts'
import { type Prepared, STOPS } from './prepare.ts'
import { Requests } from './requests.ts'
import { chooseSteps, type Step, takeSteps } from './steps.ts'
import { type UnflushedLoss, unflushedLossOf } from './unflushed-loss.ts'
import { ALL_TOPICS } from './workload.ts'

const SAMPLE_PAUSE_MS = 40

export interface Trial {
  readonly prepared: Prepared
  /** Each is on another node. A control trial has none. */
  readonly damages: readonly Damage[]
  readonly steps: readonly Step[]
}

export interface Outcome extends Omit<Experience, 'regressed' | 'stalled'> {
  /** The acknowledged records of which the damage has left no intact copy. */
  readonly destroyed: readonly string[]
  /** The other acknowledged records that are in no file of any node at the end. */
  readonly gone: readonly string[]
  /** The acknowledged records that have left the logs of undamaged nodes, except those in `unflushed`. */
  readonly lost: readonly string[]
  /** Those that have left them as after a power loss that Kafka's guarantee does not cover; see `unflushed-loss.ts`. */
  readonly unflushed: readonly string[]
  readonly crashes: readonly string[]
  readonly exits: readonly Exit[]
  readonly interruptions: Interruptions
  /** The nodes that neither became ready nor refused to start. */
  readonly unready: readonly number[]
  readonly leaderless: readonly string[]
  /** Whether all nodes were ready and in sync at the end, and the clients could read and write everything. */
  readonly isHealed: boolean
  /** How many partitions the damaged nodes led when their readers began. */
  readonly led: number
  /** The acknowledged records that the logs of the damaged nodes lack at the end. */
  readonly unrepaired: readonly string[]
}

export interface TrialOptions {
  /** The trial replaces this directory. */
  readonly folder: string
  /** How long the trial waits for the cluster to settle. Clients retry for half as long. */
  readonly patienceMs: number
  readonly onLine: (line: string) => void
}

/** `count` nodes get a damage. With 0, the trial is a control. */
export function chooseTrial(prepared: Prepared, count: number, kinds: readonly DamageKind[], dice: Dice): Trial {
  const victims: number[] = []
  while (victims.length < count) {
    const candidates = victims.length === 0 ? STOPS[prepared.stop].victims : IDS.filter((id) => !victims.includes(id))
    victims.push(dice.oneOf<number>(candidates))
  }
  return { prepared, damages: chooseDamages(prepared.folder, victims, kinds, dice), steps: chooseSteps(victims, dice) }
}

export async function runTrial(trial: Trial, options: TrialOptions): Promise<Outcome> {
  const { folder, patienceMs, onLine } = options
  const { ports, ledger } = trial.prepared
  copyAndDamage(trial, folder)
  const nodes = new Nodes({ folder, ports, isNew: false, onLine })
  const requests = new Requests(nodes, ports)
  try {
    const directories = IDS.map((id) => nodes.directoryOf(id))
    const destroyed = recordsWithoutCopy(ledger, directories)
    const { experience, led, isSettled } = await useCluster(trial, nodes, requests, options)
    await requests.view()
    const leaderless = ALL_TOPICS.filter((topic) => !nodes.ready.includes(requests.leaderOf(topic)))
    const unready = nodes.running.filter((id) => !nodes.ready.includes(id))
    const isHealed =
      isSettled && nodes.ready.length === IDS.length && experience.unreadable.size + experience.unwritable.size === 0
    onLine('the nodes stop')
    await nodes.stop(IDS, patienceMs / 2)
    const wasDestroyed = new Set(destroyed.map(({ record }) => record))
    const gone = recordsWithoutCopy(ledger, directories).filter(({ record }) => !wasDestroyed.has(record))
    const { crashes, exits, interruptions } = nodes
    const copies = { destroyed: describeMissing(destroyed), gone: describeMissing(gone) }
    const state = { crashes, exits, interruptions, unready, leaderless, isHealed, led }
    return { ...state, ...copies, ...experience, ...lossesOf(trial, nodes, experience) }
  } finally {
    requests.close()
    nodes.close()
  }
}

/** Takes the steps beside a reader, lets each damaged node lead for a thorough read, and then writes. */
async function useCluster(trial: Trial, nodes: Nodes, requests: Requests, { patienceMs, onLine }: TrialOptions) {
  const { prepared, damages } = trial
  const clients = new Clients(requests, prepared.ledger, new Set(damages.flatMap(({ path }) => topicOf(path) ?? [])))
  let hasSteps = true
  const sample = async (): Promise<void> => {
    for (; hasSteps; await sleep(SAMPLE_PAUSE_MS)) await clients.sample()
  }
  const endSampling = (): void => {
    hasSteps = false
  }
  await Promise.all([sample(), takeSteps(trial.steps, nodes, requests).finally(endSampling)])
  const settle = async (ms: number): Promise<boolean> =>
    (await new Patience(ms).until(() => requests.isSettled(ALL_TOPICS))) === true
  let isSettled = await settle(patienceMs)
  const retryMs = nodes.ready.length < 2 ? 0 : patienceMs / 2
  let led = 0
  for (const { node, path } of damages) {
    onLine(`the cluster has ${isSettled ? '' : 'not '}settled; node ${node} becomes leader wherever it is in sync`)
    await new Patience(retryMs).until(() => requests.moveLeaders(() => node))
    led += ALL_TOPICS.filter((topic) => requests.leaderOf(topic) === node).length
    const topic = topicOf(path)
    // The last pass reads all topics anyway.
    if (node === damages.at(-1)!.node) break
    await clients.read(isSettled ? retryMs : 0, topic === undefined ? undefined : [topic])
    // The clients may have made the node notice its damage, and begin a repair.
    if (isSettled) isSettled = await settle(patienceMs)
  }
  await clients.read(retryMs)
  isSettled = await settle(2 * retryMs)
  if (isSettled) await clients.read(retryMs, [...clients.experience.unreadable.keys()])
  await clients.write(retryMs)
  return { experience: clients.experience, led, isSettled }
}

function lossesOf(
  { prepared, damages, steps }: Trial,
  nodes: Nodes,
  { wrong, regressed, stalled }: Experience,
): Pick<Outcome, 'lost' | 'unflushed' | 'unrepaired' | 'wrong'> {
  const killed = [...STOPS[prepared.stop].killed, ...steps.filter(({ act }) => act === 'kill').map(({ id }) => id)]
  const losses = damages.flatMap((damage): UnflushedLoss[] => {
    const others = [...killed, ...damages.map(({ node }) => node)].filter((id) => id !== damage.node)
    const loss = unflushedLossOf(join(prepared.folder, String(damage.node)), damage, others.length > 0)
    return loss === undefined ? [] : [loss]
  })
  const isUnflushed = (topic: string, offset: number): boolean =>
    losses.some((loss) => topic === loss.topic && offset >= loss.fromOffset)
  const missing = (isDamaged: boolean, counts?: typeof isUnflushed): string[] =>
    IDS.filter((id) => damages.some(({ node }) => node === id) === isDamaged).flatMap((id) =>
      missingRecords(prepared.ledger, nodes.directoryOf(id), counts).map((text) => `node ${id}, ${text}`),
    )
  const regressions = [...regressed, ...stalled].map(([topic, text]) => ({
    topic,
    text,
    isAllowed: isUnflushed(topic, Infinity),
  }))
  return {
    lost: missing(false, (topic, offset) => !isUnflushed(topic, offset)),
    unflushed: [
      ...missing(false, isUnflushed),
      ...regressions.filter(({ isAllowed }) => isAllowed).map(({ topic, text }) => `${topic}: ${text}`),
    ],
    unrepaired: missing(true),
    wrong: new Map([
      ...regressions.filter(({ isAllowed }) => !isAllowed).map(({ topic, text }) => [topic, text] as const),
      ...wrong,
    ]),
  }
}

function copyAndDamage({ prepared, damages }: Trial, folder: string): void {
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  cpSync(prepared.folder, folder, { recursive: true })
  for (const { node, path, bytes } of damages) {
    if (bytes === undefined) rmSync(join(folder, String(node), path))
    else writeFileSync(join(folder, String(node), path), bytes)
  }
}
