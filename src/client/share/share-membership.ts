/**
 * The heartbeats of a share group's member (KIP-932). An assignment only says where to fetch, so nothing is revoked, and a
 * member that is fenced joins again under the same id and keeps its records.
 */

import { apis } from '../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded } from '../../protocol/schema.ts'
import { type Uuid, uuidFromBytes } from '../../protocol/uuid.ts'
import type { Timer } from '../../world/clock.ts'
import { drawBytes } from '../../world/random.ts'
import type { ApiCallDone } from '../api-call.ts'
import { backoffMs } from '../backoff.ts'
import { CoordinatorCalls } from '../coordinator-calls.ts'
import { type Failure, failureOfCode } from '../outcomes.ts'
import type { Services } from '../services.ts'
import type { ShareSettings } from './share-options.ts'

type Response = typeof apis.shareGroupHeartbeat.response

export class ShareMembership {
  readonly memberId: Uuid
  assignment: readonly { readonly topicId: Uuid; readonly partitions: readonly number[] }[] = []
  readonly #services: Services
  readonly #settings: ShareSettings
  readonly #calls: CoordinatorCalls
  readonly #heard: (failure?: Failure) => void
  #state: 'new' | 'running' | 'stopped' = 'new'
  #epoch: number = MEMBER_EPOCH.join
  #emptyBeats = 0
  #timer: Timer | undefined

  /** `heard` is called after each heartbeat. */
  constructor(services: Services, settings: ShareSettings, heard: (failure?: Failure) => void) {
    this.memberId = uuidFromBytes(drawBytes(services.world.random, 16))
    this.#services = services
    this.#settings = settings
    this.#calls = new CoordinatorCalls(services, settings.groupId)
    this.#heard = heard
  }

  start(): void {
    if (this.#state !== 'new') return
    this.#state = 'running'
    this.#beat()
  }

  /** If this fails, the member's session expires instead. */
  leave(done: () => void): void {
    this.#stop()
    if (this.#calls.node === undefined) done()
    else this.#call(MEMBER_EPOCH.leave, this.#services.settings.requestTimeoutMs, () => done())
  }

  close(): void {
    this.#stop()
    this.#services.connections.close()
  }

  #stop(): void {
    this.#state = 'stopped'
    this.#timer?.cancel()
  }

  #beat(): void {
    const { world, settings } = this.#services
    this.#call(this.#epoch, settings.defaultApiTimeoutMs, (unanswered, response) => {
      if (this.#state === 'stopped') return
      const failure = response === undefined ? unanswered : this.#apply(response)
      const intervalMs = Math.max(response?.heartbeatIntervalMs || settings.retryBackoffMaxMs, 1)
      // A new group's partitions are ready just after its first heartbeat, so a member without any asks again sooner.
      this.#emptyBeats = this.assignment.length > 0 ? 0 : this.#emptyBeats + 1
      const pauseMs =
        this.#emptyBeats === 0
          ? intervalMs
          : backoffMs(world.random, settings.retryBackoffMs, intervalMs, this.#emptyBeats)
      this.#timer = world.clock.setTimer(pauseMs * 1000, () => this.#beat())
      this.#heard(failure)
    })
  }

  #apply({ errorCode: code, errorMessage, memberEpoch, assignment }: Decoded<Response>): Failure | undefined {
    if (code === errorCode.NONE) {
      this.#epoch = memberEpoch
      this.assignment = assignment?.topicPartitions ?? this.assignment
      return undefined
    }
    this.#epoch = MEMBER_EPOCH.join
    this.assignment = []
    if (code === errorCode.UNKNOWN_MEMBER_ID || code === errorCode.FENCED_MEMBER_EPOCH) return undefined
    return failureOfCode(code, `joining share group ${this.#settings.groupId}`, errorMessage)
  }

  #call(memberEpoch: number, timeoutMs: number, done: ApiCallDone<Response>): void {
    const { groupId, topics } = this.#settings
    const rackId = this.#services.settings.clientRack || null
    // A heartbeat with the subscription gets the whole assignment, so a lost response needs no special care.
    const subscribedTopicNames = memberEpoch === MEMBER_EPOCH.leave ? null : topics
    this.#calls.call(
      {
        api: apis.shareGroupHeartbeat,
        // A retry that is due after the member has left must not join again.
        body: () => ({
          groupId,
          memberId: this.memberId,
          rackId,
          subscribedTopicNames,
          memberEpoch: this.#state === 'stopped' ? MEMBER_EPOCH.leave : memberEpoch,
        }),
        codesOf: (response) => [response.errorCode],
        timeoutMs,
      },
      done,
    )
  }
}
