/** Faults that belong together, as data without ids. `numberChains` hands out the ids. */

import type { Api } from '../../../protocol/apis.ts'
import type { Chooser } from '../../draws/chooser.ts'
import type { Fault, Trigger } from '../../faults/fault.ts'

export interface Link extends Omit<Fault, 'id' | 'after'> {
  /** The index of the earlier link that must fire first, or −1 for none. Default: the one directly before. */
  readonly follows?: number
}

/** The first link waits for no other. */
export type Chain = readonly Link[]

/** Turns chains into the faults of a plan, with ids from 1. */
export function numberChains(chains: readonly Chain[]): readonly Fault[] {
  const faults: Fault[] = []
  for (const chain of chains) {
    const firstId = faults.length + 1
    for (const [index, { follows = index - 1, ...link }] of chain.entries()) {
      faults.push({ id: firstId + index, ...(index === 0 || follows < 0 ? {} : { after: firstId + follows }), ...link })
    }
  }
  return faults
}

/** Both chains count their triggers from the start of the run. */
export function beside(earlier: Chain, [first, ...rest]: Chain): Chain {
  const moved = rest.map((link) =>
    (link.follows ?? -1) < 0 ? link : { ...link, follows: link.follows! + earlier.length },
  )
  return [...earlier, { ...first!, follows: -1 }, ...moved]
}

/** The chain, starting `ms` later. */
export function delayedBy(ms: number, chain: Chain): Chain {
  const [first, ...rest] = chain
  if (first === undefined || ms === 0) return chain
  const { trigger, waitMs = 0 } = first
  return [
    trigger.on === 'time' ? { ...first, trigger: afterMs(trigger.atMs + ms) } : { ...first, waitMs: waitMs + ms },
    ...rest,
  ]
}

/** Fires that long after the link before, or after the start of the chain. */
export function afterMs(atMs: number): Trigger {
  return { on: 'time', atMs }
}

type EventTrigger = Extract<Trigger, { on: 'event' }>

/** Fires when a broker starts to handle the `nth` request of an API. */
export function atRequest(api: Api, nth: number): EventTrigger {
  return { on: 'event', type: 'RequestStarted', api: api.key, nth }
}

/** Fires when a broker has sent the `nth` response of an API. */
export function atResponse(api: Api, nth: number): EventTrigger {
  return { on: 'event', type: 'RequestAnswered', api: api.key, nth }
}

/** One of `atRequest` and `atResponse`. */
export function aroundRequest(choose: Chooser, api: Api, nth: number): EventTrigger {
  return choose.oneIn('at-response', 2) ? atResponse(api, nth) : atRequest(api, nth)
}
