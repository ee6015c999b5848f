/**
 * Handles broker heartbeats. A broker reports its metadata offset and the state that it wants. The response says
 * whether it is fenced and whether it may stop.
 *
 *     Current state        Wants      Next state
 *     fenced               shutdown   may stop immediately
 *     fenced               unfence    unfenced, once it has applied its registration, unless it has begun to shut down
 *     unfenced             fence      fenced
 *     unfenced             shutdown   controlled shutdown if it leads a partition, else fenced and may stop
 *     controlled shutdown  anything   fenced and may stop, once it leads nothing and all active brokers know that
 *
 * The session ends when the broker may stop, so its next process can register immediately (analogous to KAFKA-19047). Source:
 * KIP-631, Kafka's `BrokerHeartbeatManager`.
 */

import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type { BrokerHeartbeatRequest } from '../../protocol/messages/63-broker-heartbeat.ts'
import { type BrokerImage, isActive } from '../metadata/broker-image.ts'
import { LEVEL_OF, METADATA_VERSION } from '../metadata/features.ts'
import { staleEpoch } from './brokers.ts'
import type { Controller } from './controller.ts'
import {
  beginControlledShutdown,
  fenceBrokers,
  leadsSomething,
  leave,
  liesIn,
  unfenceBroker,
} from './partitions/leaders.ts'
import { registrationChange } from './records.ts'
import { type Decided, notController, type Refusal } from './refusal.ts'

export interface HeartbeatOutcome {
  readonly errorCode: ErrorCode
  /** The broker has applied its registration. */
  readonly isCaughtUp: boolean
  readonly isFenced: boolean
  readonly shouldShutDown: boolean
}

type BrokerStanding = 'fenced' | 'unfenced' | 'controlled-shutdown' | 'shutdown-now'

/** Handles a heartbeat. `done` is called when the resulting state change, if any, is committed. */
export function heartbeat(
  controller: Controller,
  request: BrokerHeartbeatRequest,
  done: (outcome: HeartbeatOutcome) => void,
): void {
  // The heartbeat may have to wait behind a long operation, and behind the check for expired sessions (KAFKA-17793).
  const nowUs = controller.options.world.clock.monotonicUs()
  const sessions = controller.isActive ? controller.sessions : undefined
  const endWait = sessions?.noteWaiting(request.brokerId, request.brokerEpoch, nowUs)
  controller.perform(() => {
    endWait?.()
    heartbeatNow(controller, request, done)
  })
}

function heartbeatNow(
  controller: Controller,
  request: BrokerHeartbeatRequest,
  done: (outcome: HeartbeatOutcome) => void,
): void {
  if (!controller.isActive) return done(refused(notController()))
  const { brokerId, brokerEpoch, currentMetadataOffset } = request
  const stale = staleEpoch(controller, brokerId, brokerEpoch)
  if (stale !== undefined) return done(refused(stale))
  const registration = controller.state.broker(brokerId)!
  if (changesCordon(controller, registration, request)) {
    // This comes first, so that a cordoned broker is never unfenced without its cordon.
    const record = registrationChange(registration, { cordonedLogDirs: request.cordonedLogDirs })
    return controller.decide([record], (refusal) =>
      refusal === undefined
        ? heartbeat(controller, { ...request, cordonedLogDirs: null }, done)
        : done(refused(refusal)),
    )
  }
  const { sessions } = controller
  const { clock } = controller.options.world
  const standing = standingOf(controller, registration)
  const next = nextStanding(controller, registration, standing, request)
  // The broker may be unregistered by the time the response is sent.
  const isCaughtUp = currentMetadataOffset >= controller.state.registrationOffset(brokerId)
  sessions.touch(brokerId, registration.brokerEpoch, clock.monotonicUs())
  sessions.noteMetadataOffset(brokerId, currentMetadataOffset)
  controller.watchSessions()
  // The session begins with the response. Elections or a backlog of commits may take longer than a session.
  const endWait = sessions.noteWaiting(brokerId, registration.brokerEpoch, clock.monotonicUs())
  const answer: Decided = (refusal) => {
    endWait?.()
    sessions.renew(brokerId, registration.brokerEpoch, clock.monotonicUs())
    // A delayed heartbeat may have unfenced the broker since. Then its session must expire, so that it is fenced again.
    const mayStop = refusal === undefined && next === 'shutdown-now'
    if (mayStop && controller.state.staysFenced(brokerId)) sessions.end(brokerId, brokerEpoch)
    done(
      refusal !== undefined
        ? refused(refusal)
        : {
            errorCode: errorCode.NONE,
            isCaughtUp,
            isFenced: next === 'fenced' || next === 'shutdown-now',
            shouldShutDown: next === 'shutdown-now',
          },
    )
  }
  moveTo(controller, brokerId, standing, next, (refusal) => {
    if (refusal !== undefined || request.offlineLogDirs.length === 0) return answer(refusal)
    loseDirectories(controller, request, answer)
  })
}

/** Whether the broker reports other cordoned directories than its registration has. KIP-1066. */
function changesCordon(
  { state }: Controller,
  broker: BrokerImage,
  { cordonedLogDirs }: BrokerHeartbeatRequest,
): boolean {
  if (cordonedLogDirs === null || state.featureLevel(METADATA_VERSION) < LEVEL_OF.cordonedDirectories) return false
  const reported = new Set(cordonedLogDirs)
  const registered = new Set(broker.cordonedLogDirs)
  return broker.logDirs.some((id) => reported.has(id) !== registered.has(id))
}

function moveTo(
  controller: Controller,
  brokerId: number,
  standing: BrokerStanding,
  next: BrokerStanding,
  done: Decided,
): void {
  const { sessions, state } = controller
  if (next === 'fenced' || next === 'shutdown-now') sessions.noteShutdownOffset(brokerId, -1)
  if (next === standing || (next === 'shutdown-now' && state.broker(brokerId)?.fenced === true)) {
    return controller.whenCommitted(done)
  }
  if (next === 'unfenced') return unfenceBroker(controller, brokerId, done)
  if (next !== 'controlled-shutdown') return fenceBrokers(controller, [brokerId], done)
  const { epoch } = controller
  beginControlledShutdown(controller, brokerId, (refusal) => {
    // Other brokers must apply every record that moved a leadership away before this broker may stop.
    if (refusal === undefined && controller.epoch === epoch && sessions.shutdownOffset(brokerId) < 0) {
      sessions.noteShutdownOffset(brokerId, controller.nextOffset - 1)
    }
    done(refusal)
  })
}

function standingOf(controller: Controller, { brokerId, fenced }: BrokerImage): BrokerStanding {
  // The session of a broker may expire during its controlled shutdown.
  if (fenced) return 'fenced'
  return controller.sessions.shutdownOffset(brokerId) >= 0 ? 'controlled-shutdown' : 'unfenced'
}

function nextStanding(
  controller: Controller,
  { brokerId, inControlledShutdown }: BrokerImage,
  standing: BrokerStanding,
  { wantFence, wantShutDown, currentMetadataOffset }: BrokerHeartbeatRequest,
): BrokerStanding {
  const leads = (): boolean => leadsSomething(controller.state, brokerId)
  switch (standing) {
    case 'fenced':
      if (wantShutDown) return 'shutdown-now'
      // A shutdown cannot be cancelled, so this is a delayed heartbeat from before it.
      if (inControlledShutdown) return 'fenced'
      return !wantFence && currentMetadataOffset >= controller.state.registrationOffset(brokerId)
        ? 'unfenced'
        : 'fenced'
    case 'unfenced':
      if (wantFence) return wantShutDown ? 'shutdown-now' : 'fenced'
      if (wantShutDown) return leads() ? 'controlled-shutdown' : 'shutdown-now'
      return 'unfenced'
    default: {
      if (leads()) return 'controlled-shutdown'
      const isKnown = controller.sessions.shutdownOffset(brokerId) <= lowestActiveOffset(controller)
      return isKnown ? 'shutdown-now' : 'controlled-shutdown'
    }
  }
}

/** The lowest metadata offset among the active brokers. Unlimited if there is none. */
function lowestActiveOffset({ state, sessions }: Controller): number {
  let lowest = Number.MAX_SAFE_INTEGER
  for (const broker of state.brokers()) {
    if (isActive(broker)) lowest = Math.min(lowest, sessions.metadataOffset(broker.brokerId))
  }
  return lowest
}

/** Removes the replicas in the broker's offline directories from their ISRs. KIP-858. */
function loseDirectories(controller: Controller, request: BrokerHeartbeatRequest, done: Decided): void {
  const { brokerId } = request
  const offline = new Set(request.offlineLogDirs)
  const registration = controller.state.broker(brokerId)
  const lost = registration?.logDirs.filter((id) => offline.has(id)) ?? []
  if (registration === undefined || lost.length === 0) return controller.whenCommitted(done)
  const logDirs = registration.logDirs.filter((id) => !offline.has(id))
  const finish = (leaving: readonly number[]) => leaving.map(() => registrationChange(registration, { logDirs }))
  leave(controller, [brokerId], { finish, isMeant: (partition) => liesIn(partition, brokerId, lost) }, done)
}

function refused({ errorCode: code }: Refusal): HeartbeatOutcome {
  return { errorCode: code, isCaughtUp: false, isFenced: true, shouldShutDown: false }
}
