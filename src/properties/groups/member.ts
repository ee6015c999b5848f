/** One process of a consumer. It reacts to responses as clients do, and the commands decide when it sends its next request. */

import { type Api, apis } from '../../protocol/apis.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { codesOf } from '../../sim/model/error-codes.ts'
import type { StandInBroker } from '../coordinator/stand-in-broker.ts'
import { listed } from '../harness/words.ts'

export const GROUP = 'g'

export interface SentRequest {
  readonly api: Api
  readonly body: object
  readonly version: number
  readonly clientId: string
}

export interface Around {
  readonly broker: StandInBroker
  /** All requests of members so far. */
  readonly sent: SentRequest[]
  /**
   * Counts the events that can outdate a classic assignment without causing a rebalance, such as a new partition or a repeated request.
   * `assigned` is the count that the latest assignment has taken into account.
   */
  readonly surprises: { all: number; assigned: number }
  note(text: string): void
}

export interface Subscription {
  readonly topics: readonly string[]
  /** Classic members ignore it. */
  readonly pattern: string
  /** In order of preference. */
  readonly assignors: readonly string[]
  readonly rackId: string | null
  readonly rebalanceMs: number
  /** What keeps the group of a classic member from being upgraded. */
  readonly oddity?: 'another protocol type' | 'a custom assignor' | 'malformed metadata'
}

export interface Profile {
  readonly name: string
  readonly instanceId: string | null
  readonly isOld: boolean
  readonly subscription: Subscription
}

export interface Owned {
  readonly topic: string
  readonly topicId: Uuid
  readonly index: number
}

const fatalErrors = codesOf(
  'FENCED_INSTANCE_ID',
  'UNRELEASED_INSTANCE_ID',
  'GROUP_MAX_SIZE_REACHED',
  'INCONSISTENT_GROUP_PROTOCOL',
  'GROUP_ID_NOT_FOUND',
  'UNKNOWN_SERVER_ERROR',
)

export abstract class Member {
  readonly profile: Profile
  subscription: Subscription
  memberId = ''
  /** Its generation or member epoch. */
  epoch = 0
  owned: readonly Owned[] = []
  hasEnded = false
  /** Its last heartbeat has succeeded, and has left nothing to do. */
  isQuiet = false
  protected readonly around: Around
  #awaited: SentRequest | undefined
  #losesResponse = false

  constructor(around: Around, profile: Profile) {
    this.around = around
    this.profile = profile
    this.subscription = profile.subscription
  }

  get isReady(): boolean {
    return !this.hasEnded && this.#awaited === undefined
  }

  /** Revokes what it must, and sends its next request. */
  abstract poll(): void
  /** Sends only a heartbeat, as the background thread does while the application is busy. */
  abstract heartbeat(): void
  abstract leave(isPermanent: boolean): void
  abstract subscribe(subscription: Subscription): void
  abstract reads(topic: string): boolean

  commit(): void {
    const { memberId, epoch, owned, profile } = this
    const topics = owned.slice(0, 1).map(({ topicId, index }) => ({
      topicId,
      partitions: [{ partitionIndex: index, committedOffset: epoch, committedMetadata: null }],
    }))
    const body = {
      groupId: GROUP,
      memberId,
      groupInstanceId: profile.instanceId,
      generationIdOrMemberEpoch: epoch,
      topics,
    }
    if (topics.length > 0) this.around.broker.request(apis.offsetCommit, body, { clientId: profile.name })
  }

  /** Gives up its pending request, or else the next one. */
  loseResponse(): void {
    this.#losesResponse = true
    if (this.isReady) this.poll()
    this.#losesResponse = false
    this.#awaited = undefined
  }

  protected send<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request> & object,
    done?: (response: Decoded<Response>) => void,
  ): void {
    const { broker, sent, note } = this.around
    const request = { api, body, version, clientId: this.profile.name }
    sent.push(request)
    this.isQuiet = false
    this.#awaited = this.#losesResponse ? undefined : request
    broker.request(api, body, request, (response) => {
      if (this.#awaited !== request) return
      const code = (response as unknown as { errorCode: number }).errorCode
      this.#awaited = undefined
      this.hasEnded ||= fatalErrors.includes(code)
      done?.(response)
      if (this.hasEnded && code !== errorCode.NONE) note(`${request.clientId} stops after ${errorName(code)}`)
    })
  }
}

/** The given fields, as a consumer's settings. */
export function subscriptionInWords({
  topics,
  pattern,
  assignors,
  rackId,
  rebalanceMs,
  oddity,
}: Partial<Subscription>): string {
  return [
    topics && `subscribed to ${listed(topics, 'no topic')}`,
    pattern !== undefined && (pattern === '' ? 'no pattern' : `the pattern /${pattern}/`),
    assignors && `the assignors ${listed(assignors)}`,
    rackId && `client.rack=${rackId}`,
    rebalanceMs && `max.poll.interval.ms=${rebalanceMs}`,
    oddity,
  ]
    .filter(Boolean)
    .join(', ')
}

export function nameOf({ topic, index }: Pick<Owned, 'topic' | 'index'>): string {
  return `${topic}-${index}`
}
