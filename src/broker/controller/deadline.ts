/**
 * The time by which the controller must start a request. After that the sender has given up, so the request is dropped.
 * A request that has started always runs to its commit. A timeout of 0 ms or less has always expired. This matches the
 * event queue of Kafka's `QuorumController`.
 */

import type { Controller } from './controller.ts'
import { notController, type Refusal, timedOut } from './refusal.ts'

/** Monotonic time in µs. */
export type Deadline = number

/** The deadline of a request that arrives now. `timeoutMs` may be negative. */
export function deadlineIn({ options }: Controller, timeoutMs: number): Deadline {
  return options.world.clock.monotonicUs() + timeoutMs * 1000
}

/** The error if the deadline has passed or this controller is not active. */
export function whyNotBegin(controller: Controller, deadline: Deadline | undefined): Refusal | undefined {
  const { clock } = controller.options.world
  if (deadline !== undefined && deadline <= clock.monotonicUs()) return timedOut()
  return controller.isActive ? undefined : notController()
}

/** Wraps the planning for `performInSlices`, and skips it if the deadline has passed by its turn. */
export function* lookInTime<T>(
  controller: Controller,
  deadline: Deadline | undefined,
  look: () => Generator<void, T>,
): Generator<void, T | Refusal> {
  return whyNotBegin(controller, deadline) ?? (yield* look())
}
