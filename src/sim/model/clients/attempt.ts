/** One request of a client, with its response as the client received it, and the events that the models of its roles apply. */

import type { ClientEvent, TracedAttempt, TracedError } from '../../../client/trace.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { isFailure, isRetry, leavesInDoubt, type Reaction, reactionsTo } from '../../../protocol/client-reactions.ts'
import type { Decoded, Encodable } from '../../../protocol/schema.ts'
import type { ByType } from '../view.ts'
import type { KnownLeaders } from './known-leaders.ts'

type Apis = typeof apis

export class Attempt {
  readonly broker: number
  readonly api: Api
  readonly startedUs: number
  /** −1 until it is sent. */
  version = -1
  /** Undefined while it is pending. */
  endedUs: number | undefined
  error: TracedError | undefined
  /** The error codes in all parts of the response. */
  readonly codes: number[] = []
  #body: unknown
  #response: unknown

  constructor({ broker, api }: TracedAttempt, nowUs: number) {
    this.broker = broker
    this.api = api
    this.startedUs = nowUs
  }

  get hasFailed(): boolean {
    return this.error !== undefined || this.codes.length > 0
  }

  /** Whether it is the last heartbeat of a member of a consumer group or a share group. */
  get isLeave(): boolean {
    return ((this.request('consumerGroupHeartbeat') ?? this.request('shareGroupHeartbeat'))?.memberEpoch ?? 0) < 0
  }

  /** Whether it has failed, and may have taken effect. */
  get isInDoubt(): boolean {
    return this.error?.sent ?? this.codes.some((code) => leavesInDoubt(this.api.name, code))
  }

  /** The first error that the client may only report. Undefined if it may retry the request for the sake of another error. */
  get finalCode(): number | undefined {
    if (this.codes.some((code) => this.reactionsTo(code).some(isRetry))) return undefined
    return this.codes.find((code) => this.reactionsTo(code).every(isFailure))
  }

  /** What the client may do after an error in the response. */
  reactionsTo(code: number): readonly Reaction[] {
    return reactionsTo((this.isLeave ? apis.leaveGroup : this.api).name, code)
  }

  /** The first error that allows no other reaction than this one. */
  codeThatRequires(reaction: Reaction): number | undefined {
    return this.codes.find((code) => this.reactionsTo(code).every((one) => one === reaction))
  }

  /** Undefined if it is a request of another API, or was not sent. */
  request<Name extends keyof Apis>(name: Name): Encodable<Apis[Name]['request']> | undefined {
    return this.api === apis[name] ? (this.#body as never) : undefined
  }

  /** Undefined if it is a request of another API, or has no response. */
  response<Name extends keyof Apis>(name: Name): Decoded<Apis[Name]['response']> | undefined {
    return this.api === apis[name] ? (this.#response as never) : undefined
  }

  applySent(version: number, body: unknown): void {
    this.version = version
    this.#body = body
  }

  applyEnd(error: TracedError | undefined, response: unknown, nowUs: number): void {
    this.endedUs = nowUs
    this.error = error
    this.#response = response
    collectCodes(response, this.codes)
  }
}

function collectCodes(part: unknown, codes: number[]): void {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return
  const { errorCode, partitionErrorCode } = part as Readonly<Record<string, number | undefined>>
  const code = errorCode ?? partitionErrorCode ?? 0
  if (code !== 0) codes.push(code)
  if (Array.isArray(part)) for (const inner of part) collectCodes(inner, codes)
  else for (const name in part) collectCodes(part[name as never], codes)
}

export type AttemptEvent = Extract<ClientEvent, { readonly attempt: TracedAttempt }>

/** The attempt of `AttemptSent` already has its request, and that of `AttemptEnded` its outcome. */
export type RoleEvent = Exclude<ClientEvent, AttemptEvent> | ByType<Record<AttemptEvent['type'], { attempt: Attempt }>>
/** What the models of a producer, a consumer and a member read of their client. */
export interface RoleClient {
  readonly nowUs: number
  readonly leaders: KnownLeaders
  /** Notes an error after which the client must refresh its metadata. */
  doubtLeaders(error: string): void
}

export type EventOf<Type extends ClientEvent['type']> = ClientEvent & { readonly type: Type }
