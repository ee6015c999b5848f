/**
 * Lets a request or a response take as long as on a slow link (`Pace`).
 *
 * A request waits until its bytes have passed, and the connection's own limits stop the reading behind it. A response is cut into
 * slices that the outbox reads one by one, so nothing is buffered here, and a client that does not read uses no bandwidth. Waits use
 * the broker's own clock, so a broker that is paused or dead passes nothing.
 */

import type { Part } from '../../protocol/writer.ts'
import type { ServerRequest } from '../../wire/exchange.ts'
import type { Clock } from '../../world/clock.ts'
import { areStored, type StoredBytes } from '../../world/stored-bytes.ts'
import type { Pace } from '../handlers/interceptor.ts'

/** The longest wait before the pace is asked again, because its limit may have been lifted. */
const POLL_US = 50_000
/** A response has at most this many slices, and one more for each of its parts. */
const SLICES_MAX = 4096
const LENGTH_BYTES = 4

/** Calls `arrived` later, unless the connection is lost first. Later requests on the connection wait. */
export function paceRequest(clock: Clock, pace: Pace, request: ServerRequest, arrived: () => void): void {
  request.pausePipeline()
  const stop = pass(clock, pace, LENGTH_BYTES + request.bytes.length, () => {
    arrived()
    request.resumePipeline()
  })
  request.whenAbandoned(stop)
}

/** The same bytes, in parts that can be read only at this pace. */
export function pacedResponse(clock: Clock, pace: Pace, parts: readonly Part[]): readonly Part[] {
  const total = parts.reduce((sum, { length }) => sum + length, 0)
  const sliceBytes = Math.max(pace.turnBytes, Math.ceil(total / SLICES_MAX))
  const sliceOf = (part: Part, start: number): StoredBytes => ({
    length: Math.min(sliceBytes, part.length - start),
    read: (position, into, done) => pass(clock, pace, into.length, () => copy(part, start + position, into, done)),
  })
  return parts.flatMap((part) =>
    Array.from({ length: Math.ceil(part.length / sliceBytes) }, (_, index) => sliceOf(part, index * sliceBytes)),
  )
}

function copy(part: Part, position: number, into: Uint8Array, done: Parameters<StoredBytes['read']>[2]): void {
  if (areStored(part)) return part.read(position, into, done)
  into.set(part.subarray(position, position + into.length))
  done(undefined)
}

/** Takes turns on the link until all bytes have passed, and then calls `passed` in a later event. Returns a function that cancels it. */
function pass(clock: Clock, pace: Pace, bytes: number, passed: () => void): () => void {
  let left = bytes
  let remainingUs = (): number => 0
  const poll = (): void => {
    while (left > 0 && remainingUs() === 0) {
      const turn = Math.min(left, pace.turnBytes)
      left -= turn
      remainingUs = pace.reserve(turn)
    }
    const waitUs = remainingUs()
    if (waitUs === 0 && left === 0) passed()
    else timer = clock.setTimer(Math.min(waitUs, POLL_US), poll)
  }
  let timer = clock.setTimer(0, poll)
  return () => timer.cancel()
}
