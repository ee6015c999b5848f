/**
 * L6: a group gets stable. Nobody waits in vain for the others: who joins hears of the next generation, and who asks for its partitions
 * gets them, or is told to join again, in the time that members may take to rebalance and a record to be committed. And no group begins
 * one generation after the other with the same members for ever. Members may fall and be cut off: only what is in the
 * coordinator's own way excuses it. Sources: KIP-62; KAFKA-12890.
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../../protocol/messages/11-join-group.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/messages/14-sync-group.ts'
import type { SeenResponse } from '../../facts/wire-tap.ts'
import type { Obligation, Obliged } from './obligation.ts'
import { SilentLeaders } from './silent-leaders.ts'

/** Generations with the same members. Two belong to each change where members keep their partitions; members may come back, too. */
const REPETITIONS_MAX = 20

/** What a coordinator answers when others have done their part. */
const waits: ReadonlyMap<number, Api> = new Map([apis.joinGroup, apis.syncGroup].map((api) => [api.key, api]))

/** The assignment was not stored, on a full disk or with too few replicas: the next generation has a reason. */
const cannotStore: ReadonlySet<number> = new Set([errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_NOT_AVAILABLE])

interface Waiting {
  readonly api: Api
  readonly who: string | null
  readonly sinceUs: number
}

/** The last generation of a group that its leader was told of, and how many in a row had the same members. */
interface Led {
  readonly generation: number
  readonly members: string
  readonly repetitions: number
}

export function groupsGetStable(): Obligation {
  /** By API, client and correlation id. */
  const waiting = new Map<string, Waiting>()
  const silentLeaders = new SilentLeaders()
  const groups = new Map<string, Led>()
  /**
   * The most that a member of any group may take to rebalance, in milliseconds; undefined before one has said, to this
   * coordinator or to the one before.
   */
  let longestMs: number | undefined
  return {
    name: 'L6 groups get stable',
    source: 'KIP-62; KAFKA-12890',
    onEvent(obliged, event) {
      silentLeaders.onEvent(obliged, event)
      if (event.type === 'BrokerStarting') {
        waiting.clear()
        groups.clear()
      } else if (event.type === 'RequestStarted' || event.type === 'RequestAnswered') {
        const api = waits.get(event.api)
        if (api === undefined) return
        const key = `${event.api}/${event.clientId}/${event.correlationId}`
        if (event.type === 'RequestAnswered') waiting.delete(key)
        else waiting.set(key, { api, who: event.clientId, sinceUs: obliged.nowUs() })
      }
    },
    onRequest(_obliged, request) {
      const { api, body } = request
      silentLeaders.onRequest(request)
      if (api !== apis.joinGroup) return
      const { rebalanceTimeoutMs } = body as JoinGroupRequest
      longestMs = Math.max(longestMs ?? 0, rebalanceTimeoutMs)
    },
    onResponse(obliged, response) {
      silentLeaders.onResponse(obliged, response, longestMs ?? 0)
      if (response.request.api === apis.joinGroup) noteGeneration(obliged, groups, response)
      if (response.request.api === apis.syncGroup && cannotStore.has((response.body as SyncGroupResponse).errorCode)) {
        groups.delete((response.request.body as SyncGroupRequest).groupId)
      }
    },
    check(obliged) {
      if (longestMs === undefined) return
      const { setting, nowUs, quietSinceUs, slackUs } = obliged
      const othersMs = Math.max(longestMs, setting('group.initial.rebalance.delay.ms'))
      const boundMs = othersMs + setting('offsets.commit.timeout.ms')
      for (const { api, who, sinceUs } of waiting.values()) {
        const waitedUs = nowUs() - Math.max(sinceUs, quietSinceUs())
        if (waitedUs <= boundMs * 1000 + slackUs) continue
        return obliged.broken(
          `${who} has waited ${Math.round(waitedUs / 1000)} ms for its ${api.name} response, but the rebalance timeout is ${othersMs} ms`,
        )
      }
    },
  }
}

/** A leader is told of everybody; again where it has not heard it. */
function noteGeneration(obliged: Obliged, groups: Map<string, Led>, { request, body }: SeenResponse): void {
  const { groupId } = request.body as JoinGroupRequest
  const { errorCode: code, generationId: generation, members: all } = body as JoinGroupResponse
  const before = groups.get(groupId)
  if (code !== errorCode.NONE || all.length === 0 || generation === before?.generation) return
  const members = all
    .map(({ memberId, groupInstanceId }) => groupInstanceId ?? memberId)
    .sort()
    .join(', ')
  const repetitions = members === before?.members ? before.repetitions + 1 : 0
  groups.set(groupId, { generation, members, repetitions })
  if (repetitions <= REPETITIONS_MAX) return
  obliged.broken(
    `the group ${groupId} has started ${repetitions} generations in a row with the same members: ${members}`,
  )
}
