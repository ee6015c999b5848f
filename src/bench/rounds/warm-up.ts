/**
 * Warms each target until its rate is steady. A broker on a virtual machine runs several times slower until the compiler has
 * optimized its code, and it has separate code for each codec and each kind of request. So a cycle of the warm-up has one run
 * of each kind, and its rate is their geometric mean. The targets take turns, and a steady one drops out.
 */

import { meanOf } from '../figures/estimate.ts'

/** The rate is steady if the mean of this many cycles is no longer clearly above the mean of as many before them. */
const WINDOW = 2
const GAIN_MAX = 1.03

export interface WarmUpPlan {
  readonly target: string
  /** Each returns a rate, or undefined if it failed. */
  readonly runs: readonly (() => Promise<number | undefined>)[]
}

export interface WarmUp {
  readonly target: string
  readonly tookMs: number
  readonly isSteady: boolean
  /** The rate of each cycle, divided by that of the last. */
  readonly rates: readonly number[]
}

export interface WarmUpOptions {
  readonly deadlineMs: number
  readonly nowMs: () => number
  readonly isInterrupted: () => boolean
}

export async function warmUp(plans: readonly WarmUpPlan[], options: WarmUpOptions): Promise<readonly WarmUp[]> {
  const { deadlineMs, nowMs, isInterrupted } = options
  const mustEnd = (): boolean => isInterrupted() || nowMs() >= deadlineMs
  const states = plans.map((plan) => ({ ...plan, rates: [] as number[], tookMs: 0 }))
  const isOpen = ({ runs, rates }: (typeof states)[number]): boolean => runs.length > 0 && !isSteady(rates)
  while (states.some(isOpen) && !mustEnd()) {
    for (const state of states.filter(isOpen)) {
      const beganMs = nowMs()
      const rates: (number | undefined)[] = []
      for (const run of state.runs) if (!mustEnd()) rates.push(await run())
      state.tookMs += nowMs() - beganMs
      if (rates.length < state.runs.length) break
      const logs = rates.flatMap((rate) => (rate === undefined ? [] : Math.log(rate)))
      // A run that fails is dropped, and the mean of the others is not comparable with the earlier means.
      if (logs.length < rates.length) state.rates = []
      state.runs = state.runs.filter((_, index) => rates[index] !== undefined)
      if (logs.length > 0) state.rates.push(Math.exp(meanOf(logs)))
    }
  }
  return states.map(({ target, rates, tookMs }) => {
    return { target, tookMs, isSteady: isSteady(rates), rates: rates.map((rate) => rate / rates.at(-1)!) }
  })
}

function isSteady(rates: readonly number[]): boolean {
  if (rates.length < 2 * WINDOW) return false
  return meanOf(rates.slice(-WINDOW)) <= GAIN_MAX * meanOf(rates.slice(-2 * WINDOW, -WINDOW))
}
