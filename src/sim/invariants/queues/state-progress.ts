/** How long the coordinator of a share group may take with the group's states. Only undisturbed time counts. */

import type { TracedRequest } from '../../../broker/observe/events.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { FactOf } from '../../model/facts.ts'
import { versionsMetBy } from '../../model/groups/share-requests.ts'
import type { AnsweredCall, Term } from '../../model/groups/term.ts'
import type { Model } from '../../model/model.ts'
import type { Node } from '../../model/nodes/node.ts'
import type { Queue } from '../../model/queues/queue.ts'
import { isLive } from '../../model/queues/share-state.ts'
import { commitsAtOnce } from '../../model/queues/state-coordinators.ts'
import type { Finding } from '../findings.ts'
import { checkEach, guarantee, innerCheck } from '../invariant.ts'
import { inQueue } from './listeners.ts'

type Heartbeat = AnsweredCall<'ShareGroupHeartbeat'>

/** The first heartbeat may find an earlier change or search in progress, and the second one must start the next. */
const HEARTBEATS_MAX = 2

export const partitionsGetAState = guarantee('L6 share partitions get a state', {
  statement:
    'While a share group has members, each partition that they subscribe to gets a state, and gets one again if it is lost.',
  source: 'KIP-932',
  // When heartbeats have found a state missing, each long enough after the one before.
  initial: () => new WeakMap<Queue, readonly number[]>(),
  GroupCallAnswered(missed, { call }, model) {
    if (call.api !== 'ShareGroupHeartbeat' || call.error !== errorCode.NONE || call.body.memberEpoch < 0)
      return undefined
    return checkEach(call.after.share?.subscribedPartitions(call.catalog) ?? [], (key) => {
      const queue = model.queues.queueAt(call.groupId, key)
      const times = withHeartbeat(missed.get(queue) ?? [], call, queue, model)
      missed.set(queue, times)
      const problem =
        problemOfStart(call, key) ||
        (times.length > HEARTBEATS_MAX && 'there is still no state, although members subscribe to the partition')
      return inQueue(queue, problem, call.term!.replica.name)
    })
  },
})

function problemOfStart(call: Heartbeat, key: string): Finding {
  const { isIdle, term, after, waitsSinceUs } = call
  if (!isIdle || after.share!.initialized.includes(key) || (term!.failedUs ?? -1) >= waitsSinceUs) return false
  const hasBegun = versionsMetBy(call).some(({ share }) => share?.initializing.includes(key))
  return !hasBegun && `the heartbeat of ${call.clientId} has not begun to create the state`
}

function withHeartbeat(times: readonly number[], call: Heartbeat, queue: Queue, model: Model): readonly number[] {
  const { term, after, waitsSinceUs, response } = call
  const isRecorded = after.share!.initialized.includes(queue.key)
  if (!queue.exists || (isRecorded && isLive(model.queues.coordinators.termOf(queue)?.states.get(queue.id)))) return []
  // A change or a search waits for all of its partitions.
  const reachableUs = Math.max(term!.loadedUs, term!.failedUs ?? 0, settledSinceUs(term!.node, queue.group, model))
  const earlier = times.filter((atUs) => atUs >= Math.max(reachableUs, queue.erasedUs, queue.recordedUs))
  const allowedUs = response.heartbeatIntervalMs * 1000 + commitUs(term!) + model.nowUs - waitsSinceUs
  const isLater = waitsSinceUs >= reachableUs && isLate(term!.node, queue.group, earlier.at(-1) ?? 0, allowedUs, model)
  return isLater ? [...earlier, model.nowUs] : earlier
}

export const offsetRequestsEnd = innerCheck('L2 requests for share offsets end', {
  statement:
    'A request that describes, sets or deletes the offsets of a share group ends once the share coordinators have responded.',
  source: 'KIP-932',
  scope: 'process',
  // When each pending description started.
  initial: () => new Map<TracedRequest, number>(),
  RequestStarted(pending, { api, request }, { nowUs }) {
    if (api === apis.describeShareGroupOffsets.key && request !== undefined) pending.set(request, nowUs)
  },
  RequestAnswered: (pending, { request }) => (request !== undefined && pending.delete(request)) || undefined,
  NodeTick: (pending, fact, model) =>
    checkEach(pending, ([{ body }, startedUs]) => {
      const node = model.node(fact.node)
      const { groups } = body as FactOf<'DescribeShareGroupOffsetsRequest'>['body']
      // The leader that is asked for its high watermark may be gone.
      const isAlone = model.nodes.every((one) => one === node || !one.options.roles.includes('broker'))
      const allowedUs = isAlone ? 0 : node.setting('internal.request.timeout.ms') * 1000
      const isOver = groups.every(({ groupId }) =>
        isLate(node, groupId, Math.max(startedUs, settledSinceUs(node, groupId, model)), allowedUs, model),
      )
      return !isOver || 'a DescribeShareGroupOffsets request has no response'
    }),
  GroupTick(_, { term, group }, model) {
    const [oldest] = group.resets
    if (!oldest?.isAlone || !term.isCommitted(term.appliedEnd)) return undefined
    const sinceUs = Math.max(oldest.waitsSinceUs, group.usedUs, settledSinceUs(term.node, group.id, model))
    const message = `the ${oldest.api} of ${oldest.clientId} for the group ${group.id} has no response`
    return !isLate(term.node, group.id, sinceUs, commitUs(term), model) || { message, partition: term.replica.name }
  },
})

/** What the group's own records may take. */
function commitUs({ node, replica }: Term): number {
  return commitsAtOnce(replica) ? 0 : node.slackUs
}

function queuesOf(group: string, { queues }: Model): readonly Queue[] {
  return [...queues.all].filter((queue) => queue.group === group)
}

/** It is in the future if the model knows no partition of the group. */
function settledSinceUs(node: Node, group: string, model: Model): number {
  const times = queuesOf(group, model).map((queue) => model.queues.coordinators.settledSinceUs(node.id, queue))
  return times.length === 0 ? Infinity : Math.max(...times)
}

function isLate(node: Node, group: string, sinceUs: number, allowedUs: number, model: Model): boolean {
  const { coordinators } = model.queues
  const queues = queuesOf(group, model)
  return (
    queues.length > 0 &&
    queues.every((queue) => coordinators.isLate(node, coordinators.termOf(queue), sinceUs, allowedUs))
  )
}
