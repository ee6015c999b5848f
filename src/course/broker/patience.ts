/**
 * Every wait of a stage. It measures on the fair clock, so that a busy machine does not fail a correct broker. A mistake that
 * is noticed in a callback, such as a crash, ends all waits.
 */

import { inBoth } from '../../lab/bilingual.ts'
import { FairClock } from '../../real/fair-clock.ts'
import { Mistake } from './mistake.ts'

/** How long a broker may take for a response, a confirmation, or catching up. */
export const WAIT_SECONDS = 5

const POLL_MS = 20

export class Patience {
  readonly #clock = new FairClock()
  readonly #checkSeconds: number
  readonly #wakers = new Set<() => void>()
  #checkStartMs = 0
  #mistake: Error | undefined

  constructor(checkSeconds: number) {
    this.#checkSeconds = checkSeconds
    this.#clock.start()
  }

  get nowMs(): number {
    return this.#clock.nowMs()
  }

  beginCheck(): void {
    this.#checkStartMs = this.nowMs
  }

  /** Tests the conditions of all waits at once. */
  notify(): void {
    for (const wake of this.#wakers) wake()
  }

  /** Only the first mistake counts. */
  fail(mistake: Error): void {
    this.#mistake ??= mistake
    this.notify()
  }

  /** Returns false if the condition does not hold in time. @throws {Mistake} */
  async until(holds: () => boolean | Promise<boolean>, seconds = WAIT_SECONDS): Promise<boolean> {
    const deadlineMs = this.#clock.nowMs() + seconds * 1000
    for (;;) {
      // The time is read first, so that a slow condition gets one more try.
      const nowMs = this.#clock.nowMs()
      if (this.#mistake !== undefined) throw this.#mistake
      if (nowMs > this.#checkStartMs + this.#checkSeconds * 1000) throw tooSlow(this.#checkSeconds)
      if (await holds()) return true
      if (nowMs > deadlineMs) return false
      await this.#pause()
    }
  }

  /** @throws {Mistake} */
  async sleep(seconds: number): Promise<void> {
    await this.until(() => false, seconds)
  }

  /** Runs a task beside the check. Its error ends all waits, so the result never rejects. */
  beside(task: Promise<unknown>): Promise<unknown> {
    return task.catch((error: Error) => this.fail(error))
  }

  close(): void {
    this.fail(new Error('the stage has ended'))
    this.#clock.stop()
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer)
        this.#wakers.delete(wake)
        resolve()
      }
      const timer = setTimeout(wake, POLL_MS)
      this.#wakers.add(wake)
    })
  }
}

function tooSlow(seconds: number): Mistake {
  return new Mistake(
    inBoth(
      `This check has taken more than ${seconds} s. Look for a slow start or a sleep; compile in "build" of samsa-broker.json, not at each start.`,
      `이 검사가 ${seconds}초를 넘겼습니다. 느린 시작이나 sleep이 없는지 보세요. 컴파일은 시작할 때마다 하지 말고 samsa-broker.json의 "build"에서 하세요.`,
    ),
  )
}
