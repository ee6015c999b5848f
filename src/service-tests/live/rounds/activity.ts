/** What the processes of one program do, as their requests and their output show. It writes their part of the timeline. */

import type { InterceptedRequest } from '../../../broker/handlers/interceptor.ts'
import { partitionName } from '../../../client/topic-partition.ts'
import {
  finishesRecords,
  isFetch,
  isGroupHeartbeat,
  isOfShareSession,
  isWrite,
} from '../../../cluster/requests/consumer-requests.ts'
import type { ProduceRequest } from '../../../protocol/messages/00-produce.ts'
import type { OffsetCommitRequest } from '../../../protocol/messages/08-offset-commit.ts'
import { ACKNOWLEDGE_TYPE, type ShareAcknowledgeRequest } from '../../../protocol/messages/79-share-acknowledge.ts'
import { abridged } from '../../../render/figures.ts'
import type { LogMessage } from '../../../render/log-reader.ts'
import type { ProcessEvent } from '../processes/instance.ts'
import type { MemberFields } from '../processes/traffic.ts'
import { Complaints } from './complaints.ts'
import type { Input, Ledger } from './ledger.ts'
import { Refusals } from './refusals.ts'
import type { Timeline } from './timeline.ts'

/** How many names of each kind are remembered. */
const NAMES_MAX = 1000
const NAMES_SHOWN = 8
/** A dead process leaves at most one fetch in a connection, because a client waits for each response. */
const FETCHES_OF_SURVIVOR = 3

/** An exit that no signal of samsa has caused. */
export interface OwnExit {
  readonly process: number
  /** Such as `exited with code 1`. */
  readonly how: string
  readonly atMs: number
  /** Whether its code was 0. */
  readonly isClean?: boolean
  /** Whether its session had expired. */
  readonly isExpired?: boolean
}

/** One incarnation of a process. */
class Life {
  /** The partitions that it has fetched, by topic. */
  readonly fetched = new Map<string, Set<number>>()
  hasSent = false
  /** The settings that must differ between processes, such as `transactional.id billing`. */
  readonly identities = new Set<string>()
  isMember = false
  hasCommitted = false
  /** Whether a round has found that it runs beside the first process. */
  hasStarted = false
  /** Whether its session has expired, and it has not joined again. */
  isExpired = false
  /** Why it cannot work, such as `exited with code 1`. */
  problem: string | undefined
  /** Whether that problem is a command that could not be started. */
  isUnstarted = false
}

export class Activity {
  readonly apis = new Set<string>()
  /** The acks of its Produce requests; -1 is all. */
  readonly acks = new Set<number>()
  /** When a process last wrote or committed. */
  wroteAtMs = 0
  /** When a process last sent new offsets. */
  committedAtMs = 0
  /** Whether the last request commits the same offsets as the one before, as auto-commit does while a service is idle. */
  isRepeatedCommit = false
  /** Whether a second process has taken over the transactional id of a partition. */
  hasHandedOverId = false
  readonly complaints = new Complaints()
  /** Whether a process has kept fetching after its restart. */
  hasSurvivor = false
  /** The share groups in which it has fetched an input. */
  readonly shareGroups = new Set<string>()
  readonly refusals = new Refusals()
  /** The exits that no round has judged yet. */
  exits: readonly OwnExit[] = []
  readonly #name: string
  readonly #inputs: readonly string[]
  readonly #ledger: Ledger
  readonly #timeline: Timeline
  readonly #lives = new Map<number, Life>()
  /** By the session of each connection. */
  readonly #connections = new WeakMap<object, { readonly life: Life; lateFetches: number }>()
  readonly #topics = { Metadata: new Set<string>(), Fetch: new Set<string>(), Produce: new Set<string>() }
  #lastCommit = ''
  /** The offsets of that commit, by partition. */
  #lastOffsets = new Map<string, number>()

  /** `name` is what the timeline calls its processes, and `inputs` are the topics that samsa feeds. */
  constructor(name: string, inputs: readonly string[], ledger: Ledger, timeline: Timeline) {
    this.#name = name
    this.#inputs = inputs
    this.#ledger = ledger
    this.#timeline = timeline
  }

  get hasRun(): boolean {
    return this.#lives.size > 0
  }

  /** Whether a group assigns its partitions. */
  get hasGroup(): boolean {
    return this.apis.has('JoinGroup') || [...this.apis].some(isGroupHeartbeat)
  }

  /** Whether it has work in several partitions of one topic. If all inputs have one key, the other partitions stay empty. */
  get readsSeveralPartitions(): boolean {
    return [...this.lifeOf(1).fetched].some(([topic, fetched]) => {
      const fed = this.#ledger.inputs.flatMap((input) => (input.topic === topic ? (input.place?.partition ?? []) : []))
      return new Set(fed.length > 0 ? fed : fetched).size > 1
    })
  }

  /** Whether the offsets that a process has sent last are past this input. They need not be committed yet. */
  readonly isInLastCommit = ({ topic, place }: Input): boolean =>
    place !== undefined && (this.#lastOffsets.get(`${topic}-${place.partition}`) ?? 0) > place.offset

  topicsOf(api: 'Fetch' | 'Produce'): readonly string[] {
    return [...this.#topics[api]]
  }

  actorOf(process: number): string {
    return `${this.#name} ${process}`
  }

  /** A sentence for a person whose service does not do what the test expects. */
  get summary(): string {
    const { Metadata, Fetch, Produce } = this.#topics
    const listed = (names: Iterable<string>): string => abridged([...names], NAMES_SHOWN) || 'no topic'
    if (this.apis.size === 0)
      return `It has sent no ${this.refusals.closings.length === 0 ? '' : 'valid '}request to the brokers.`
    const others = [...Metadata].filter((topic) => !Fetch.has(topic) && !Produce.has(topic))
    const asked = others.length === 0 ? '' : ` It has asked about ${listed(others)}.`
    const sent = Fetch.size > 0 ? '' : ` Its requests were ${listed(this.apis)}.`
    return `It has fetched from ${listed(Fetch)}, and written to ${listed(Produce)}.${asked}${sent}`
  }

  lifeOf(process: number): Life {
    return this.#lives.get(process) ?? new Life()
  }

  onEvent({ process, kind, text, isFailure, isUnstarted = false, message, line = text }: ProcessEvent): void {
    const actor = this.actorOf(process)
    const life = this.lifeOf(process)
    if (kind === 'line') {
      this.complaints.add(line, message, this.#ledger.inputs.length > 0)
      this.#timeline.log(actor, `| ${line}`)
      if (message !== undefined) this.#onLine(actor, message)
      return
    }
    if (kind === 'refusal' && !this.refusals.addClosing(text)) return
    if (kind === 'start') {
      this.#lives.set(process, new Life())
      this.#lastCommit = ''
    } else if (kind === 'exit') {
      // A second process that cannot run beside the first on one machine, or that samsa keeps out, says nothing about the service.
      if (life.problem === undefined && (process === 1 || life.hasStarted))
        this.exits = [
          ...this.exits,
          { process, how: text, isClean: !isFailure, atMs: this.#timeline.nowMs, isExpired: life.isExpired },
        ]
      life.problem ??= text
      life.isUnstarted = isUnstarted
      this.#timeline.keepLastLines()
    }
    this.#timeline.add(actor, text, kind === 'fault' || kind === 'exit' ? kind : 'step')
  }

  admits(process: number, request: InterceptedRequest): boolean {
    const life = this.lifeOf(process)
    this.isRepeatedCommit = false
    const connection = this.#connections.getOrInsertComputed(request.context.session, () => ({ life, lateFetches: 0 }))
    if (connection.life !== life) {
      if (isFetch(request.api.name) && ++connection.lateFetches >= FETCHES_OF_SURVIVOR) this.hasSurvivor = true
      return true
    }
    for (const identity of identitiesOf(request.body as MemberFields)) {
      remember(life.identities, identity)
      if (process === 1 || !this.lifeOf(1).identities.has(identity)) continue
      // With any other shared id, the two would keep fencing each other, which no deployment allows.
      if (life.isMember && this.#isOfPartition(identity)) this.hasHandedOverId = true
      else life.problem ??= `has the same ${identity} as the first`
    }
    if (process > 1 && life.problem !== undefined) return false
    this.#note(this.actorOf(process), life, request)
    return true
  }

  /** Such as `transactional.id billing-orders-0`. */
  #isOfPartition(identity: string): boolean {
    const partitions = [...this.lifeOf(1).fetched.values()].flatMap((each) => [...each])
    const numbers: readonly string[] = identity.startsWith('transactional.id') ? (identity.match(/\d+/g) ?? []) : []
    return numbers.some((number) => partitions.includes(Number(number)))
  }

  #onLine(who: string, message: LogMessage): void {
    const inputs = this.#ledger.namedIn(message.what).map(({ name }) => name)
    this.#timeline.addOutput({ ...message, who, inputs })
  }

  #note(actor: string, life: Life, request: InterceptedRequest): void {
    const { name } = request.api
    const api = isFetch(name) ? 'Fetch' : name
    this.apis.add(name)
    life.hasSent = true
    if (api === 'Metadata' || api === 'Fetch' || api === 'Produce')
      for (const topic of request.topics()) remember(this.#topics[api], topic)
    if (isWrite(request)) this.wroteAtMs = this.#timeline.nowMs
    if (api === 'Produce') this.acks.add((request.body as ProduceRequest).acks)
    if (api === 'SyncGroup' || (isGroupHeartbeat(api) && Number(request.body['memberEpoch']) > 0)) life.isMember = true
    if (api === 'SyncGroup' || (isGroupHeartbeat(api) && request.body['memberEpoch'] === 0)) life.isExpired = false
    life.hasCommitted ||= api === 'OffsetCommit' || api === 'TxnOffsetCommit' || finishesRecords(request)
    if (api === 'OffsetCommit' || api === 'TxnOffsetCommit') this.#noteCommit(actor, request)
    if (isOfShareSession(name)) this.#noteAcknowledgements(actor, request)
    if (api !== 'Fetch') return
    for (const { topic, partition } of request.partitions())
      if (life.fetched.size < NAMES_MAX) life.fetched.getOrInsert(topic, new Set()).add(partition)
  }

  #noteAcknowledgements(actor: string, request: InterceptedRequest): void {
    const { groupId, topics } = request.body as ShareAcknowledgeRequest
    const input = this.#inputs.find((name) => topics.some(({ topicId }) => topicId === request.topicIdOf(name))) ?? ''
    const ofInput = topics.find(({ topicId }) => topicId === request.topicIdOf(input))
    if (ofInput === undefined || groupId === null) return
    remember(this.shareGroups, groupId)
    if (finishesRecords(request)) this.committedAtMs = this.#timeline.nowMs
    const texts = ofInput.partitions.flatMap(({ partitionIndex, acknowledgementBatches }) =>
      acknowledgementBatches.map(({ firstOffset: first, lastOffset: last, acknowledgeTypes: used }) => {
        const types = Object.entries(ACKNOWLEDGE_TYPE).flatMap(([type, id]) => (used.includes(id) ? type : []))
        return `${first}${last > first ? ` to ${last}` : ''} of ${input}-${partitionIndex} (${types.join(', ')})`
      }),
    )
    if (texts.length > 0) this.#timeline.add(actor, `acknowledges offset ${abridged(texts, NAMES_SHOWN)}`)
  }

  #noteCommit(actor: string, request: InterceptedRequest): void {
    const offsets = (request.body as OffsetCommitRequest).topics.flatMap(({ partitions }) => partitions)
    this.#lastOffsets = new Map(
      request.partitions().map((partition, at) => [partitionName(partition), Number(offsets[at]?.committedOffset)]),
    )
    const text = [...this.#lastOffsets].map(([partition, offset]) => `${offset} of ${partition}`).join(', ')
    this.isRepeatedCommit = text === '' || text === this.#lastCommit
    if (this.isRepeatedCommit) return
    this.#lastCommit = text
    this.committedAtMs = this.#timeline.nowMs
    const isPlain = request.api.name === 'OffsetCommit'
    this.#timeline.add(actor, isPlain ? `commits offset ${text}` : `adds offset ${text} to its transaction`)
  }
}

function identitiesOf({
  transactionalId,
  groupInstanceId,
  instanceId = groupInstanceId,
}: MemberFields): readonly string[] {
  return [
    ...(transactionalId ? [`transactional.id ${transactionalId}`] : []),
    ...(instanceId ? [`group.instance.id ${instanceId}`] : []),
  ]
}

function remember(names: Set<string>, name: string): void {
  if (names.size < NAMES_MAX) names.add(name)
}
