/**
 * Lets one transactional write at a time reach a broker. Kafka verifies concurrent writes in one batch, and maps the errors of
 * the whole batch by the version of its first request, so one sequence would change the error codes of another.
 */

import type { RunningBroker } from './broker.ts'

const lastWrites = new WeakMap<RunningBroker, Promise<unknown>>()

/** Calls `write` when the earlier writes to the broker have been answered. */
export function inTurn<T>(broker: RunningBroker, write: () => Promise<T>): Promise<T> {
  const result = (lastWrites.get(broker) ?? Promise.resolve()).then(write, write)
  lastWrites.set(broker, result)
  return result
}
