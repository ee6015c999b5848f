/** Waiting in virtual time, for the phases of a run. */

import { EventKind } from '../../loop/event-kinds.ts'
import type { EventLoop } from '../../loop/event-loop.ts'
import { nobody } from '../../loop/event-queue.ts'
import { CheckFailed } from '../../programs/check-failed.ts'

export const SECOND_US = 1_000_000
const POLL_US = 100_000

/** The failure of work that did not finish in time. */
export function unanswered(message: string): CheckFailed {
  return new CheckFailed('L2 everything is answered', message, { kind: 'liveness' })
}

/** Resolves at that time, or at once if it has passed. */
export async function sleepUntil(loop: EventLoop, atUs: number): Promise<void> {
  if (atUs <= loop.nowUs) return
  await new Promise<void>((resolve) => {
    loop.scheduleAt(atUs, EventKind.harness, nobody, () => {
      loop.mark()
      resolve()
    })
  })
}

/** Waits until the condition holds, for at most `us`. Returns whether it does. */
export async function poll(loop: EventLoop, us: number, holds: () => boolean): Promise<boolean> {
  const deadlineUs = loop.nowUs + us
  while (!holds()) {
    if (loop.nowUs >= deadlineUs) return false
    await sleepUntil(loop, loop.nowUs + POLL_US)
  }
  return true
}

/** The promise's value. @throws {CheckFailed} with the text of `problem` if it takes longer than `us`. */
export async function within<T>(loop: EventLoop, us: number, promise: Promise<T>, problem: () => string): Promise<T> {
  let expire = (): void => undefined
  const deadline = new Promise<never>((_resolve, reject) => {
    expire = () => {
      loop.mark()
      reject(unanswered(`${problem()}, after ${us / SECOND_US} s`))
    }
  })
  const timer = loop.scheduleAt(loop.nowUs + us, EventKind.harness, nobody, expire)
  try {
    return await Promise.race([promise, deadline])
  } finally {
    timer.cancel()
  }
}
