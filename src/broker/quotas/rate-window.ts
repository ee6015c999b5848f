/**
 * An amount over a sliding window of monotonic time, measured as Kafka's `Rate` does, so that throttle times match.
 *
 * A sample starts with the first amount after the previous sample is full, and expires a whole window after its last
 * amount. The window is assumed to be at least `samples - 1` samples long, so an idle client may send that much at once.
 */

import type { BrokerSettings } from '../config/broker-settings.ts'

/** `quota.window.num` and `quota.window.size.seconds`. */
export interface WindowShape {
  readonly samples: number
  readonly sampleMs: number
}

/** The shape that a node's settings give. */
export function windowShapeOf(settings: BrokerSettings): WindowShape {
  return { samples: settings.value('quota.window.num'), sampleMs: settings.value('quota.window.size.seconds') * 1000 }
}

interface Sample {
  readonly startMs: number
  lastMs: number
  amount: number
}

export class RateWindow {
  readonly #shape: WindowShape
  /** Oldest first. There is at most one more than the shape has. */
  readonly #samples: Sample[] = []
  #amount = 0

  constructor(shape: WindowShape) {
    this.#shape = shape
  }

  add(amount: number, nowMs: number): void {
    this.#expire(nowMs)
    this.#amount += amount
    const last = this.#samples.at(-1)
    if (last === undefined || nowMs - last.startMs >= this.#shape.sampleMs) {
      this.#samples.push({ startMs: nowMs, lastMs: nowMs, amount })
    } else {
      last.lastMs = nowMs
      last.amount += amount
    }
  }

  /** The sum of the samples that have not expired. */
  amount(nowMs: number): number {
    this.#expire(nowMs)
    return this.#amount
  }

  /** The duration by which `amount` is divided to get the rate. At least 1. */
  durationMs(nowMs: number): number {
    this.#expire(nowMs)
    const { samples, sampleMs } = this.#shape
    const elapsedMs = nowMs - (this.#samples[0]?.startMs ?? nowMs)
    const missing = Math.max(samples - 1 - Math.floor(elapsedMs / sampleMs), 0)
    return Math.max(elapsedMs + missing * sampleMs, 1)
  }

  #expire(nowMs: number): void {
    const expiredMs = nowMs - this.#shape.samples * this.#shape.sampleMs
    while (this.#samples.length > 0 && this.#samples[0]!.lastMs <= expiredMs) {
      this.#amount -= this.#samples.shift()!.amount
    }
  }
}
