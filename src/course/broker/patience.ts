/**
 * Every wait of a stage. It measures on the fair clock, so that a busy machine does not fail a correct broker. A mistake that
 * is noticed in a callback, such as a crash, ends the current wait.
 */

import { inBoth } from '../../lab/bilingual.ts'
import { FairClock } from '../../real/fair-clock.ts'
import { Mistake } from './mistake.ts'

/** How long a broker may take for a response, a confirmation, or catching up. */
export const WAIT_SECONDS = 5

const POLL_MS = 20

export class Patience {
  readonly #clock = new FairClock()
  readonly #stageSeconds: number
  #mistake: Mistake | undefined
  #wake: (() => void) | undefined

  constructor(stageSeconds: number) {
    this.#stageSeconds = stageSeconds
    this.#clock.start()
  }

  /** Tests the condition of the current wait at once. */
  notify(): void {
    this.#wake?.()
  }

  /** Only the first mistake counts. */
  fail(mistake: Mistake): void {
    this.#mistake ??= mistake
    this.notify()
  }

  /** Returns false if the condition does not hold in time. One wait runs at a time, apart from those in a condition. @throws {Mistake} */
  async until(holds: () => boolean | Promise<boolean>, seconds = WAIT_SECONDS): Promise<boolean> {
    const deadlineMs = this.#clock.nowMs() + seconds * 1000
    for (;;) {
      // The time is read first, so that a slow condition gets one more try.
      const nowMs = this.#clock.nowMs()
      if (this.#mistake !== undefined) throw this.#mistake
      if (nowMs > this.#stageSeconds * 1000) throw tooSlow(this.#stageSeconds)
      if (await holds()) return true
      if (nowMs > deadlineMs) return false
      await this.#pause()
    }
  }

  close(): void {
    this.#clock.stop()
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const timer = setTimeout(resolve, POLL_MS)
      this.#wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  }
}

function tooSlow(seconds: number): Mistake {
  return new Mistake(
    inBoth(
      `The stage has taken more than ${seconds} s. Look for a slow start or a sleep; compile in "build" of samsa-broker.json, not at each start.`,
      `이 단계가 ${seconds}초를 넘겼습니다. 느린 시작이나 sleep이 없는지 보세요. 컴파일은 시작할 때마다 하지 말고 samsa-broker.json의 "build"에서 하세요.`,
    ),
  )
}
