/**
 * Why an event happened, as links to earlier moments.
 *
 * A record's way is a chain of messages, which the simulator knows. A failover, an election or a rebalance is caused by a
 * message that did not come, so the chain would only show a timer or the replication of the decision. These are traced
 * through the recording instead.
 */

import { type Bilingual, inBoth } from '../bilingual.ts'
import { type Cause, causesOf } from '../recording/causes.ts'
import type { Change, Step } from '../recording/change.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import { CLUSTER } from '../scenes/scene.ts'
import { endsProcess, lasts } from '../script/act.ts'
import { lineOf } from '../script/script-text.ts'
import { valueAfter } from '../script/settings.ts'
import { messageName } from './explain-act.ts'
import { about, machineName } from './explanation.ts'
import { asSubject } from './particles.ts'

export interface Reason {
  readonly atUs: number
  readonly says: Bilingual
}

const CHAIN_MAX = 5
/** The changes that the last messages explain. */
const ofMessages: readonly Change['kind'][] = [
  'appended',
  'watermark',
  'acknowledged',
  'refused',
  'consumed',
  'truncated',
]

/** The direct cause first. Empty if the rule of the event says it all. */
export function reasonsFor(step: Step, run: RecordedScene): readonly Reason[] {
  const { change } = step
  if (ofMessages.includes(change.kind)) {
    return causesOf(step.event, run, CHAIN_MAX).flatMap((cause) => (cause.atUs < 0 ? [] : inWords(cause, run)))
  }
  if (change.kind === 'fenced') return ofFencing(step, change.node, run)
  if (change.kind === 'committed') return ofPartitionChange(step, run)
  if (change.kind === 'controller') return change.isActive ? ofElection(step, change.node, run) : []
  return change.kind === 'member' && change.partitions !== undefined ? ofRebalance(step, change.client, run) : []
}

/** The only timer that a lesson is about is a producer's `linger.ms`. */
function inWords(cause: Cause, run: RecordedScene): readonly Reason[] {
  const { atUs } = cause
  if (cause.kind === 'message') return [{ atUs, says: messageName(cause.message, run.scene) }]
  if (cause.kind === 'act') {
    return [{ atUs, says: inBoth(`your script: ${lineOf(cause.act)}`, `장애 시나리오: ${lineOf(cause.act)}`) }]
  }
  const producer = machineName(run.scene, cause.machine).en
  if (cause.kind !== 'timer' || !run.scene.producers.some(({ name }) => name === producer)) return []
  const lingerMs = Number(valueAfter(run.scene, actsUntil(run, atUs), producer, 'linger.ms'))
  if (Math.round(cause.afterUs / 1000) !== lingerMs) return []
  return [
    { atUs, says: inBoth(`linger.ms=${lingerMs} ended on ${producer}`, `${producer}의 linger.ms=${lingerMs} 만료`) },
  ]
}

function ofFencing({ atUs }: Step, node: number, run: RecordedScene): readonly Reason[] {
  const last = run.messages.findLast(
    ({ api, from, isResponse, arrivedUs = atUs }) =>
      api === 'BrokerHeartbeat' && from === node && !isResponse && arrivedUs < atUs,
  )
  const sinceUs = last?.arrivedUs ?? 0
  const timeoutMs = Number(valueAfter(run.scene, actsUntil(run, atUs), CLUSTER, 'broker.session.timeout.ms'))
  // A node that is its own controller sends no heartbeats over the network.
  if (last === undefined || atUs - sinceUs < timeoutMs * 1000) return ofEarlyFencing(atUs, node, run)
  const seconds = ((atUs - sinceUs) / 1_000_000).toFixed(1)
  const says = inBoth(
    `The session of broker ${node} expired: no heartbeat for ${seconds} s.`,
    `브로커 ${node}의 하트비트가 ${seconds}초 동안 없어 세션이 만료되었습니다.`,
  )
  return [{ atUs: Math.max(0, sinceUs), says }]
}

/** A broker is fenced within its session if it shuts down cleanly, or if it registers again after a crash. */
function ofEarlyFencing(atUs: number, node: number, run: RecordedScene): readonly Reason[] {
  const act = actsUntil(run, atUs).findLast(({ who }) => who === CLUSTER || who === String(node))
  if (act === undefined || (act.kind !== 'set' && !endsProcess(act))) return []
  const name = machineName(run.scene, node)
  const says =
    act.kind === 'kill' || act.kind === 'power'
      ? about(name, 'registered again after a crash', '비정상 종료 뒤에 다시 등록했습니다')
      : about(name, 'asked to shut down', '종료를 요청했습니다')
  return [{ atUs: act.atMs * 1000, says }]
}

function ofPartitionChange(step: Step, run: RecordedScene): readonly Reason[] {
  for (const { event, change } of run.steps) {
    if (event === step.event && change.kind === 'fenced') return ofFencing(step, change.node, run)
  }
  const request = run.messages.findLast(
    ({ api, isResponse, sentUs }) => api === 'AlterPartition' && !isResponse && isJustBefore(sentUs, step),
  )
  if (request === undefined) return []
  const says = about(machineName(run.scene, request.from), 'asked for a new ISR', 'ISR 변경을 요청했습니다')
  return [{ atUs: request.sentUs, says }]
}

function ofElection(step: Step, node: number, { messages }: RecordedScene): readonly Reason[] {
  const request = messages.findLast(
    ({ api, from, isResponse, sentUs }) => api === 'Vote' && from === node && !isResponse && sentUs <= step.atUs,
  )
  if (request === undefined || request.sentUs < 0) return []
  const says = inBoth(
    `Controller ${node} asked for votes and got a majority.`,
    `컨트롤러 ${asSubject(node)} 투표를 요청해 과반수의 표를 얻었습니다.`,
  )
  return [{ atUs: request.sentUs, says }]
}

/** The last change of the group's members or of the partition count. */
function ofRebalance({ atUs }: Step, client: string, run: RecordedScene): readonly Reason[] {
  const groupAt = (member: string, us: number) => run.recording.pictureAt(us).members.get(member)?.group
  for (const { change, atUs: thenUs } of run.steps.filter((each) => each.atUs <= atUs).reverse()) {
    if (change.kind === 'act' && change.act.kind === 'partitions') {
      return [{ atUs: thenUs, says: inBoth('The topic got more partitions.', '토픽의 파티션이 늘었습니다.') }]
    }
    // After a pause or a fault of a node or a link, the recording does not show whose session has expired.
    if (change.kind === 'act' && lasts(change.act)) {
      if (!endsProcess(change.act) || groupAt(change.act.who, thenUs) === undefined) return []
    }
    if (change.kind !== 'member' || change.partitions !== undefined) continue
    if (groupAt(change.client, thenUs) !== groupAt(client, atUs)) continue
    const name = inBoth(change.client, change.client)
    if (change.state === 'joining') return [{ atUs: thenUs, says: about(name, 'joined', '그룹에 참여했습니다') }]
    const says = change.hasLeft
      ? about(name, 'left the group', '그룹에서 나갔습니다')
      : inBoth(`The session of ${name.en} expired.`, `${name.ko}의 세션이 만료되었습니다.`)
    return [{ atUs: thenUs, says }]
  }
  return []
}

const actsUntil = ({ steps }: RecordedScene, untilUs: number) =>
  steps.flatMap(({ atUs, change }) => (atUs <= untilUs && change.kind === 'act' && !change.isOver ? change.act : []))

const isJustBefore = (us: number, { atUs }: Step): boolean => us >= 0 && us <= atUs && atUs - us < 500_000
