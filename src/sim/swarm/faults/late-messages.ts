/**
 * Single messages that arrive late while everything else goes on. Their senders ask again on other connections, or restart, and
 * so do the nodes that the messages are about. What arrives then belongs to a state that is over.
 *
 * Sources: KIP-380 and KIP-903 (messages from an earlier life), KIP-497 (messages about an earlier state).
 */

import { type Api, apis } from '../../../protocol/apis.ts'
import { oneOf, type PlanDraw } from '../../draws/plan-draw.ts'
import type { Fault, Strike, Trigger } from '../../plan/plan.ts'

export interface LateMessageScope {
  readonly nodes: readonly number[]
  readonly brokers: readonly number[]
  /** When the last operation begins. */
  readonly lastMs: number
  /** What members of groups ask for. */
  readonly asked?: readonly Api[]
}

/** Id of the first fault; no other fault has one from here on. */
const FIRST_LATE_MESSAGE = 500
const FAULTS_OF_ROUND = 3

/** What brokers tell the controller is drawn most often: there a late message can change the metadata. */
const usual: readonly Api[] = [
  ...[apis.alterPartition, apis.alterPartition, apis.alterPartition, apis.brokerHeartbeat, apis.brokerHeartbeat],
  ...[apis.brokerRegistration, apis.envelope, apis.fetch, apis.produce, apis.vote],
]

/** In one plan of three. In each round a node restarts, a message is late, and that node or the sender restarts meanwhile. */
export function lateMessages(
  draw: PlanDraw,
  { nodes, brokers, lastMs, asked = [] }: LateMessageScope,
): readonly Fault[] {
  if (nodes.length < 2 || draw('late-message', 0, 3) !== 0) return []
  return Array.from({ length: 1 + draw('late-message.count', 0, 4) }, (_, round): readonly Fault[] => {
    const id = FIRST_LATE_MESSAGE + FAULTS_OF_ROUND * round
    const node = oneOf(draw, 'late-message.node', brokers.length > 0 ? brokers : nodes, round)
    const atMs = draw('late-message.time', round, (lastMs >> 1) + 1)
    const byMs = oneOf(draw, 'late-message.by', [300, 1500, 1500, 4000, 4000, 10_000], round)
    const soonMs = draw('late-message.soon', round, 1 << (1 + draw('late-message.scale', round, 8)))
    return [
      { id, node, trigger: { on: 'time', atMs }, strike: drawRestart(draw, id) },
      {
        id: id + 1,
        after: id,
        trigger: drawMessage(draw, round, [...usual, ...new Set(asked)]),
        strike: {
          kind: 'late-message',
          byMs,
          ...(draw('late-message.reset', round, 2) === 0 ? { resetsSender: true } : {}),
        },
      },
      {
        id: id + 2,
        after: id + 1,
        node: draw('late-message.victim', round, 2) === 0 ? node : 'same',
        trigger: { on: 'time', atMs: soonMs },
        strike: drawRestart(draw, id + 2),
      },
    ]
  }).flat()
}

function drawMessage(draw: PlanDraw, round: number, among: readonly Api[]): Trigger {
  return {
    on: draw('late-message.way', round, 4) === 0 ? 'response' : 'request',
    api: oneOf(draw, 'late-message.api', among, round).key,
    nth: 1 + draw('late-message.nth', round, 1 << draw('late-message.nth-scale', round, 3)),
  }
}

function drawRestart(draw: PlanDraw, id: number): Strike {
  const kinds = ['clean-restart', 'clean-restart', 'process-kill', 'power-loss'] as const
  const downMs = oneOf(draw, 'late-message.down', [1, 50, 500], id)
  return { kind: oneOf(draw, 'late-message.restart', kinds, id), downMs }
}
