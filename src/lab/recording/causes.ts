/**
 * What caused an event. Each event knows the one that scheduled it, and a delivery knows the event that sent its message.
 * Following these links gives a chain of messages that starts at a timer, an act or a connection.
 */

import { EventKind } from '../../sim/loop/event-kinds.ts'
import type { Act } from '../script/act.ts'
import type { Message } from './message.ts'

export interface PastEvent {
  readonly atUs: number
  readonly kind: number
  readonly machine: number
  readonly scheduledBy: number
  readonly act: Act | undefined
}

export type Cause = { readonly atUs: number } & (
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'timer'; readonly machine: number; readonly afterUs: number }
  | { readonly kind: 'connection'; readonly machine: number }
  | { readonly kind: 'act'; readonly act: Act }
)

/** A shorter timer only defers work to the next turn. */
const TIMER_US_MIN = 1000

/** The direct cause first. `events[n - 1]` is the event with the number n. */
export function causesOf(
  number: number,
  { events, messages }: { readonly events: readonly PastEvent[]; readonly messages: readonly Message[] },
  countMax: number,
): readonly Cause[] {
  const event = events[number - 1]
  if (event === undefined || countMax === 0) return []
  const { atUs, kind, machine, scheduledBy, act } = event
  if (act !== undefined) return [{ kind: 'act', atUs, act }]
  if (kind === EventKind.delivery) {
    const message = messages.find(({ arrivedIn }) => arrivedIn === number)
    if (message?.sentIn === undefined) return [{ kind: 'connection', atUs, machine }]
    const cause: Cause = { kind: 'message', atUs: message.sentUs, message }
    return [cause, ...causesOf(message.sentIn, { events, messages }, countMax - 1)]
  }
  const afterUs = atUs - (events[scheduledBy - 1]?.atUs ?? atUs)
  if (kind === EventKind.timer && afterUs >= TIMER_US_MIN) return [{ kind: 'timer', atUs, machine, afterUs }]
  return causesOf(scheduledBy, { events, messages }, countMax)
}
