/**
 * Chooses the nodes that are simulated, with their racks and the replicas on them. A broker without a role cannot harm a record,
 * so it is left out. What the setup does not state is spread as Kafka spreads it. The leader then goes into the rack with the most
 * controllers, because some partition has its leader there.
 */

import { counted } from '../render/figures.ts'
import { printable } from '../render/printable.ts'
import { NODE_ID_MAX } from '../sim/plan/topology.ts'
import { type Log, WhatIfError, type WhatIfSetup } from './options.ts'

/** A rack of the simulated cluster. */
export interface Rack {
  readonly name: string
  /** False if the user has given only the number of racks. */
  readonly isNamed: boolean
  readonly nodes: readonly number[]
  /** How many of the user's controllers it has. */
  readonly controllers: number
}

export interface Placement {
  /** The simulated brokers have the ids from 1 to this. */
  readonly brokers: number
  readonly controllers: readonly number[]
  /** The brokers of each log, with the leader first. The coordinators are on the last broker that they can be on. */
  readonly replicas: { readonly [Each in Log]: readonly number[] }
  /** The leader's rack comes first. It is empty without racks. */
  readonly racks: readonly Rack[]
  /** The racks of the user's controllers, as they are given or assumed. */
  readonly controllerRacks: readonly string[] | null
  /** What is assumed of them, as a sentence. */
  readonly assumed: string | undefined
}

interface Counts extends Readonly<Record<Log, number>> {
  readonly brokers: number
  readonly controllers: number
  readonly combined: boolean
  readonly racks: number | null
  readonly replicaRacks: number | null
}

/** The rack of every node in a cluster without racks. */
const NO_RACK = ''

/** @throws {WhatIfError} */
export function placementOf(counts: Counts, options: WhatIfSetup): Placement {
  const { brokerRacks, controllerRacks, replicasIn = {} } = options
  const all = brokerRacks ?? racksInTurn(counts, controllerRacks)
  const candidates = counts.combined ? spread(all) : cycled(distinct(all), counts.controllers)
  const ofControllers = controllerRacks ?? candidates.slice(0, counts.controllers)
  const order = spread(byCountIn(ofControllers, all))
  const ofInternal = (log: Log) =>
    replicasIn[log] ?? order.slice(0, Math.max(2, counts[log])).toReversed().slice(0, counts[log])
  const topic = replicasIn.topic ?? (brokerRacks === undefined ? all : order).slice(0, counts.topic)
  const offsets = ofInternal('offsets')
  const transactions = counts.transactions === 0 ? [] : ofInternal('transactions')
  const onBrokers = { topic, offsets, transactions, controllers: counts.combined ? ofControllers : [] }
  let used: readonly string[] = []
  for (const [what, racks] of Object.entries(onBrokers)) {
    const [lacking] = without(racks, all)
    if (lacking !== undefined) throw tooFewBrokers(what, lacking, racks, all)
    used = [...used, ...without(racks, used)]
  }
  // A single replica needs a broker to move to.
  const brokers = used.length > 1 ? used : [...used, ...without(order, used).slice(0, 1)]
  const separate = counts.combined ? [] : reduced(ofControllers, NODE_ID_MAX - brokers.length)
  const nodes = [...brokers, ...separate]
  if (nodes.length > NODE_ID_MAX)
    throw new WhatIfError(`these racks need ${nodes.length} nodes, and at most ${NODE_ID_MAX} can be simulated`)
  const ids = brokers.map((_, at) => at + 1)
  const hasRacks = counts.racks !== null
  const isKnown =
    !hasRacks || controllerRacks !== undefined || (counts.combined && counts.controllers === counts.brokers)
  return {
    brokers: brokers.length,
    controllers: counts.combined ? chosen(ofControllers, ids, nodes) : separate.map((_, at) => brokers.length + at + 1),
    replicas: {
      topic: chosen(topic, ids, nodes),
      offsets: chosen(offsets, ids.toReversed(), nodes),
      transactions: chosen(transactions, ids.toReversed(), nodes),
    },
    racks: (hasRacks ? distinct(nodes) : []).map((name) => ({
      name,
      isNamed: (brokerRacks ?? controllerRacks) !== undefined,
      nodes: nodes.flatMap((rack, at) => (rack === name ? at + 1 : [])),
      controllers: countOf(name, ofControllers),
    })),
    controllerRacks: hasRacks ? ofControllers : null,
    assumed: isKnown ? undefined : assumptionOf(ofControllers),
  }
}

/** Whether the quorum loses its majority with so many of its controllers. */
export function breaksQuorum(lost: number, controllers: number): boolean {
  return 2 * lost >= controllers
}

/** The racks of the brokers if only their number is known. They have the names of the controllers' racks, or else numbers. */
function racksInTurn(
  { brokers, topic, racks, replicaRacks }: Counts,
  ofControllers: readonly string[] = [],
): readonly string[] {
  if (racks === null) return Array.from({ length: brokers }, () => NO_RACK)
  const numbers = Array.from({ length: racks }, (_, at) => String(at + 1))
  const names = distinct([...byCountIn(ofControllers, ofControllers), ...numbers])
  // If the replicas crowd into few racks, the other brokers begin with the racks that are left.
  const skipped = replicaRacks! < Math.min(racks, topic) ? topic - replicaRacks! : 0
  return Array.from({ length: brokers }, (_, at) => names[at < topic ? at % replicaRacks! : (at - skipped) % racks]!)
}

/** Fewer controllers whose quorum breaks with the same racks, if there is no room for all. */
function reduced(racks: readonly string[], room: number): readonly string[] {
  if (racks.length <= room) return racks
  const names = distinct(byCountIn(racks, racks))
  const critical = names.filter((name) => breaksQuorum(countOf(name, racks), racks.length))
  if (critical.length === 1) return [names[0]!, names[0]!, names[1] ?? names[0]!]
  return critical.length === 2 ? critical : names.slice(0, 3)
}

function assumptionOf(racks: readonly string[]): string {
  const critical = distinct(racks).filter((name) => breaksQuorum(countOf(name, racks), racks.length))
  const so = critical.length === 0 ? '' : `, so the quorum has no majority without rack ${critical.join(' or ')}`
  const assumed =
    racks.length === 1 ? 'The controller is assumed to be in rack' : 'The controllers are assumed to be in the racks'
  return `${assumed} ${racks.join(', ')}${so}. State the real ones with --controller-racks.`
}

function tooFewBrokers(what: string, rack: string, wanted: readonly string[], all: readonly string[]): WhatIfError {
  const things =
    what === 'controllers'
      ? counted(countOf(rack, wanted), 'combined controller')
      : `${counted(countOf(rack, wanted), 'replica')} of the ${what}`
  const has = counted(countOf(rack, all), 'broker')
  return new WhatIfError(
    `rack ${printable(rack)} has ${has}, which is too few for ${things}; check the names of the racks`,
  )
}

/** For each wanted rack, the first of the candidates that is in it and is not taken yet. */
function chosen(
  wanted: readonly string[],
  candidates: readonly number[],
  rackOfNodes: readonly string[],
): readonly number[] {
  const free = Map.groupBy(candidates, (node) => rackOfNodes[node - 1])
  return wanted.map((rack) => free.get(rack)!.shift()!)
}

/** One of each rack in turn, until all are used. */
function spread(racks: readonly string[]): readonly string[] {
  const groups = [...Map.groupBy(racks, (rack) => rack).values()]
  const numbered = groups.flatMap((group) => group.map((rack, turn) => ({ rack, turn })))
  return numbered.toSorted((a, b) => a.turn - b.turn).map(({ rack }) => rack)
}

/** What remains of `racks` if each of `others` takes one away. */
function without(racks: readonly string[], others: readonly string[]): readonly string[] {
  const left = Map.groupBy(others, (rack) => rack)
  return racks.filter((rack) => left.get(rack)?.pop() === undefined)
}

/** Those that are most often in `others` come first. */
function byCountIn(others: readonly string[], racks: readonly string[]): readonly string[] {
  return racks.toSorted((a, b) => countOf(b, others) - countOf(a, others))
}

function cycled(racks: readonly string[], length: number): readonly string[] {
  return Array.from({ length }, (_, at) => racks[at % racks.length]!)
}

function distinct(racks: readonly string[]): readonly string[] {
  return [...new Set(racks)]
}

function countOf(rack: string, racks: readonly string[]): number {
  return racks.filter((each) => each === rack).length
}
