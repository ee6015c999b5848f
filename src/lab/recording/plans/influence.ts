/**
 * Finds the messages that may have influenced a machine at a given moment (happened-before, Lamport 1978).
 *
 * These are the messages that it had received by then, those that their senders had received before sending them, and
 * so on. Machines share nothing but messages, so there is no other influence.
 */

import type { Message } from '../message.ts'

export interface Influenced {
  /** One machine number, or several if their states are compared. */
  readonly machines: readonly number[]
  readonly atUs: number
}

/** Sorts the messages once, which takes a few milliseconds for a large run. */
export function messagesInfluencing(messages: readonly Message[], influenced: Influenced): ReadonlySet<Message> {
  /** For each machine, the time up to which its actions are relevant. */
  const countsUntilUs = new Map(influenced.machines.map((machine) => [machine, influenced.atUs]))
  const influencing = new Set<Message>()
  // A message arrives after it was sent, so a single pass from the last arrival backwards finds all relevant messages.
  const arrivals = messages.flatMap((message) =>
    message.arrivedUs === undefined ? [] : ([[message, message.arrivedUs]] as const),
  )
  for (const [message, arrivedUs] of arrivals.sort(([, one], [, other]) => other - one)) {
    if (arrivedUs > (countsUntilUs.get(message.to) ?? -1)) continue
    influencing.add(message)
    countsUntilUs.set(message.from, Math.max(message.sentUs, countsUntilUs.get(message.from) ?? -1))
  }
  return influencing
}
