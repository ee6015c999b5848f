/**
 * Latency and limited bandwidth between clients and brokers. Unlike a scripted answer, a slowdown does not use up a request: it adds
 * to the request's script and to other slowdowns.
 */

import type { InterceptedRequest, Interception, Pace } from '../../broker/handlers/interceptor.ts'
import { nativeMonotonicMs } from '../../real/native-timers.ts'
import { Bandwidth, slowestOf } from './bandwidth.ts'
import { expectsResponse, type RequestCounts } from './client-requests.ts'
import { type ApiChoice, type Delay, type Selection, WrittenScript } from './script.ts'

/** Which traffic is slow, and how. It needs `delayMs` or `bytesPerSecond`. By default it lasts until it is cancelled. */
export interface Slowdown extends Selection, Delay {
  /** The limit in each direction. All affected connections share it. */
  readonly bytesPerSecond?: number
  /** What `bytesPerSecond` limits. Default: `both`. */
  readonly direction?: 'requests' | 'responses' | 'both'
}

export class WrittenSlowdown extends WrittenScript<Slowdown> {
  readonly ofRequests: Pace | undefined
  readonly ofResponses: Pace | undefined

  constructor(api: ApiChoice, slowdown: Slowdown, counts: () => RequestCounts) {
    super('slow', api, slowdown, counts)
    const { bytesPerSecond, direction } = slowdown
    if (bytesPerSecond === undefined) return
    const nowUs = (): number => nativeMonotonicMs() * 1000
    const link = (): Pace => new Bandwidth(bytesPerSecond, nowUs, () => this.isEnded)
    this.ofRequests = direction === 'responses' ? undefined : link()
    this.ofResponses = direction === 'requests' ? undefined : link()
  }
}

/** Offers the request to each slowdown, and adds those that affect it to what a script has decided. */
export function withSlowdowns(
  slowdowns: readonly WrittenSlowdown[],
  request: InterceptedRequest,
  broker: number,
  scripted: Interception | undefined,
): Interception | undefined {
  if (slowdowns.length === 0) return scripted
  // A slowdown of responses must not count a request that gets none.
  const hasResponse = expectsResponse(request) && scripted?.answer !== 'close'
  const affecting = slowdowns.filter(
    (each) => (hasResponse || each.ofRequests !== undefined) && each.offer(request, broker, false),
  )
  if (affecting.length === 0) return scripted
  const delayUs = hasResponse ? affecting.reduce((sum, each) => sum + each.drawDelayUs(), 0) : 0
  return {
    carriedOut: true,
    answer: undefined,
    ...scripted,
    delayUs: delayUs + (scripted?.delayUs ?? 0),
    requestPace: slowestOf(affecting.flatMap(({ ofRequests }) => ofRequests ?? [])),
    responsePace: slowestOf(affecting.flatMap(({ ofResponses }) => ofResponses ?? [])),
  }
}
