/** The timeline of a recorded run: what the nodes decided, what clients received, and which faults were injected. */

import { partitionOfId } from '../../broker/coordinator/partition-of-id.ts'
import { apiByKey } from '../../protocol/apis.ts'
import { OFFSETS_TOPIC } from '../../protocol/constants.ts'
import { outcomeOf, throttlingOf } from '../../protocol/response-outcome.ts'
import type { Operation } from '../../workloads/history/operation.ts'
import type { SimDisk } from '../devices/sim-disk/sim-disk.ts'
import type { SeenRequest, SeenResponse } from '../facts/wire-tap.ts'
import { describeFault } from '../faults/describe.ts'
import { isClientFact } from '../model/clients/clients.ts'
import type { Fact, FactOf, Listeners } from '../model/facts.ts'
import type { Model } from '../model/model.ts'
import type { Fault } from '../plan/plan.ts'
import { clientLines } from './client-lines.ts'
import { controllerLines } from './controller-lines.ts'
import type { Line, RunEntry } from './entry.ts'
import { reachOf } from './fault-reach.ts'
import { groupLines } from './group-lines.ts'
import { judgedLine } from './judged-lines.ts'
import { logLines } from './log-lines.ts'
import type { MemberNames } from './member-names.ts'
import { metadataLines } from './metadata-lines.ts'
import { type Narration, offsetRange } from './narration.ts'
import { operationLine } from './operation-line.ts'
import { powerLossLines } from './power-loss-lines.ts'
import { queueLines } from './queue-lines.ts'
import { quorumLines } from './quorum-lines.ts'
import { replicationLines } from './replication-lines.ts'
import { responseLines } from './response-lines.ts'
import { securityLines } from './security-lines.ts'
import { type Concerned, closestEntry } from './select.ts'
import { shareStateLines } from './share-state-lines.ts'
import { spareLines } from './spare-lines.ts'
import { transactionLines, transactionResponseLines } from './transaction-lines.ts'
import { voterLines } from './voter-lines.ts'
import { Waits } from './waits.ts'

/** When the timeline is full, its older half is dropped, because the end explains a failure. */
const ENTRIES_MAX = 100_000

const ofResponses: readonly Narration[] = [responseLines, transactionResponseLines]
const narrations: readonly Narration[] = [
  logLines,
  replicationLines,
  quorumLines,
  voterLines,
  controllerLines,
  groupLines,
  queueLines,
  shareStateLines,
  transactionLines,
  securityLines,
  spareLines,
  ...ofResponses,
]

export interface TimelineOptions {
  readonly moment: () => { readonly atUs: number; readonly event: number }
  /** The host name of a machine. */
  readonly nameOf: (node: number) => string
  readonly members: MemberNames
}

export class Timeline {
  readonly #options: TimelineOptions
  readonly #entries: RunEntry[] = []
  readonly #waits = new Waits()
  /** The last fact that has entries, or its request if it is a response. */
  #described: { readonly subject: object; readonly entries: RunEntry[] } = { subject: {}, entries: [] }
  /** The last request that a node has started to handle. */
  #handled: { readonly event: number; readonly fact: FactOf<'RequestStarted'> } | undefined

  constructor(options: TimelineOptions) {
    this.#options = options
  }

  get entries(): readonly RunEntry[] {
    return this.#entries.map((entry) => ({ ...entry, what: this.#options.members.replaceIn(entry.what) }))
  }

  /** Describes the facts of a cluster from now on. */
  follow(model: Model): void {
    for (const narration of narrations) model.listen(this.#listenersOf(narration, model))
    model.listen(this.#waits.listeners)
    model.listen({
      RequestStarted: (fact) => {
        this.#handled = { event: this.#options.moment().event, fact }
      },
      // What the power loss did to a disk is moot if the disk is replaced.
      DiskReplaced: () => {
        while (this.#entries.at(-1)?.type === 'PowerLost') this.#entries.pop()
      },
      MetadataBatchCommitted: ({ type, records }) => {
        for (const line of metadataLines(records, model.metadata, model))
          this.add('metadata', line, line.partition ? 'Partition' : type)
      },
    })
  }

  followDisk(disk: SimDisk, model: Model): void {
    const endOf = (partition: string) => model.node(disk.node).replicas.get(partition)?.endOffset ?? 0
    disk.onPowerLoss = (before, after) => {
      for (const line of powerLossLines(before, after, endOf))
        this.add(this.#options.nameOf(disk.node), line, 'PowerLost')
    }
  }

  add(who: string, line: string | Line, type?: string): void {
    if (this.#entries.length === ENTRIES_MAX) this.#entries.splice(0, ENTRIES_MAX / 2)
    const described = typeof line === 'string' ? { what: line } : line
    this.#entries.push({ ...this.#options.moment(), who, ...described, ...(type === undefined ? {} : { type }) })
  }

  /** `victim` is the host name of the fault's target. */
  addFault(fault: Fault, isDeclined: boolean, victim: string): void {
    const what = describeFault(fault, victim === 'broker' ? 'the broker' : victim)
    const { kind } = fault.strike
    // The restart of a database concerns all processes, not only the one whose step has triggered it.
    const line = kind === 'database-restart' ? { what, fault: kind } : { what, fault: kind, victim }
    this.add('fault', isDeclined ? `declined: ${what}` : { ...line, ...reachOf(fault.strike) })
  }

  /** Marks the line of a fact that is about to be reported as a violation. Some facts get a line only then. */
  addJudgedFact(fact: Fact, model: Model, problem: Concerned): void {
    // The model derives this fact from the trace event that has just been described.
    const subject = fact.type === 'RecordsAcquired' ? this.#described.subject : fact
    if (this.#entries.at(-1)?.who === 'verdict' || this.#mark(subject, problem, '')) return
    if (isClientFact(fact)) {
      for (const { atUs, what } of clientLines(fact))
        this.#insert(atUs, { who: fact.client.name, what, kind: 'judged', type: 'Client' })
      return
    }
    const line = judgedLine(fact, model, problem.partition)
    if (line === undefined || !('node' in fact)) return
    const mentions = problem.partition === undefined ? [] : [problem.partition]
    const judged: Line = { ...storedIn(line.group, model), ...line, kind: 'judged', mentions }
    this.add(this.#options.nameOf(fact.node), judged, fact.type)
  }

  /** Marks the line of the response that has just violated an invariant, or adds one. Most responses have none. */
  addJudgedResponse({ request, body }: SeenResponse, violation: Concerned): void {
    if (this.#mark(request, violation, throttlingOf(body))) return
    const { moment, nameOf } = this.#options
    const ageMs = Math.round((moment().atUs - request.atUs) / 1000)
    const asked = `${request.api.name}${ageMs === 0 ? '' : `, sent ${ageMs} ms earlier`}`
    const what = `responds to ${nameOf(request.client)}: ${asked}: ${outcomeOf(body)}`
    this.add(nameOf(request.server), { what, kind: 'judged' }, 'JudgedResponse')
  }

  /** Adds the request during which a node has thrown an error, if there is one. */
  addFailedRequest(node: number): void {
    const { moment, nameOf } = this.#options
    if (this.#handled?.event !== moment().event || this.#handled.fact.node !== node) return
    const { api, clientId, type } = this.#handled.fact
    this.add(
      nameOf(node),
      { what: `fails while it handles ${apiByKey(api)?.name} from ${clientId}`, kind: 'judged' },
      type,
    )
  }

  /** Inserts a client's operation at its time. Histories are checked only at the end of a run. */
  addJudgedOperation(who: string, operation: Operation, key: string): void {
    this.#insert(operation.timeUs, { who, ...operationLine(operation, key), type: 'Operation' })
  }

  /** Adds who is waiting for what at this moment. `isActive` excludes machines whose process is down or has finished. */
  addWaits(isActive: (node: number) => boolean): void {
    const { moment, nameOf } = this.#options
    for (const { node, ...line } of this.#waits.at(moment().atUs, nameOf)) {
      if (isActive(node)) this.add(nameOf(node), line, 'Wait')
    }
  }

  #insert(atUs: number, entry: Omit<RunEntry, 'atUs' | 'event'>): void {
    const at = this.#entries.findLastIndex((earlier) => earlier.atUs <= atUs)
    this.#entries.splice(at + 1, 0, { atUs, event: this.#entries[at]?.event ?? 0, ...entry })
  }

  #listenersOf(narration: Narration, model: Model): Listeners {
    const { nameOf } = this.#options
    const listener = (fact: Fact & { readonly node: number }): void => {
      if ('isFromClient' in fact && !fact.isFromClient) return
      // The cast is safe, because the narration has this function under the fact's type.
      const describe = narration[fact.type] as (fact: Fact, model: Model) => Line | readonly Line[] | undefined
      const request = ofResponses.includes(narration) && 'request' in fact ? (fact.request as SeenRequest) : undefined
      const prefix = request === undefined ? '' : `responds to ${nameOf(request.client)}: `
      const subject = 'isFromClient' in fact ? fact.request : (request ?? fact)
      for (const line of [describe(fact, model) ?? []].flat()) {
        const stored = storedIn(line.group, model)
        const state = request !== undefined && line.kind === 'decision' ? uncommittedIn(stored, fact.node, model) : ''
        this.add(nameOf(fact.node), { ...stored, ...line, what: prefix + line.what + state }, fact.type)
        if (this.#described.subject !== subject) this.#described = { subject, entries: [] }
        this.#described.entries.push(this.#entries.at(-1)!)
      }
    }
    return Object.fromEntries(Object.keys(narration).map((type) => [type, listener]))
  }

  /** Returns false if the fact or request has no line. */
  #mark(subject: object, problem: Concerned, suffix: string): boolean {
    if (subject !== this.#described.subject) return false
    const entry = closestEntry(this.#described.entries, problem)
    const at = this.#entries.lastIndexOf(entry)
    if (at >= 0) this.#entries[at] = { ...entry, what: entry.what + suffix, kind: 'judged' }
    return true
  }
}

/** What a coordinator has written and a failover could still lose, as a clause for its response. */
function uncommittedIn({ partition }: Pick<Line, 'partition'>, node: number, model: Model): string {
  const replica = partition === undefined ? undefined : model.node(node).replicas.get(partition)
  if (replica?.role !== 'leader' || replica.highWatermark >= replica.endOffset) return ''
  return ` (not yet committed: ${offsetRange(replica.highWatermark, replica.endOffset)} of ${partition})`
}

/** The partition that stores a group, once it exists. */
function storedIn(group: string | undefined, { metadata, topicNames }: Model): Pick<Line, 'partition'> {
  if (group === undefined) return {}
  const count = [...metadata.partitions.values()].filter(
    ({ topicId }) => topicNames.get(topicId) === OFFSETS_TOPIC,
  ).length
  return count === 0 ? {} : { partition: `${OFFSETS_TOPIC}-${partitionOfId(group, count)}` }
}
