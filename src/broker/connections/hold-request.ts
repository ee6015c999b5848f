/**
 * Keeps a request or its response waiting for the interceptor (`Hold`). The decision is polled on the broker's own clock, so a
 * broker that is paused or dead releases nothing, and the interceptor keeps no reference to the request.
 */

import type { ServerRequest } from '../../wire/exchange.ts'
import type { ServerConnection } from '../../wire/server-connection.ts'
import type { Clock } from '../../world/clock.ts'
import type { Hold } from '../handlers/interceptor.ts'

const POLL_US = 5000

interface Held {
  readonly request: ServerRequest
  readonly connection: ServerConnection
  readonly release: () => void
  readonly drop: () => void
}

/** Calls either `release` or `drop`, once and later. */
export function holdRequest(clock: Clock, hold: Hold, { request, connection, release, drop }: Held): void {
  const poll = (): void => {
    const decision = connection.isEnding ? 'drop' : hold.decision()
    if (decision === 'wait') return void clock.setTimer(POLL_US, poll)
    if (decision === 'drop') return drop()
    release()
    request.resumePipeline()
  }
  request.pausePipeline()
  clock.setTimer(POLL_US, poll)
  hold.onHeld()
}
