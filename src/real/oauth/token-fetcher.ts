/** Fetches the OAuth tokens of one incarnation. Its requests end with it. */

import type { Clock } from '../../world/clock.ts'
import type { Cryptography } from '../../world/cryptography.ts'
import type { TokenEndpoint } from '../../world/token-endpoint.ts'
import type { Life } from '../life.ts'
import { requestToken } from './request-token.ts'
import { TokenCache } from './token-cache.ts'

/** Beyond this, the oldest endpoint's token is forgotten. */
const ENDPOINTS_MAX = 256

export function tokenFetcher(life: Life, clock: Clock): Cryptography['fetchToken'] {
  // Endpoints are compared by value, because each job of a benchmark brings its own copy.
  const caches = new Map<string, TokenCache>()
  return (endpoint, done) => {
    if (life.isOver) return
    const key = JSON.stringify(endpoint)
    const cache = caches.getOrInsertComputed(key, () => cacheOf(endpoint, life, clock))
    if (caches.size > ENDPOINTS_MAX) caches.delete(caches.keys().next().value!)
    cache.get((token) => life.later(() => done(token)))
  }
}

function cacheOf(endpoint: TokenEndpoint, life: Life, clock: Clock): TokenCache {
  return new TokenCache(clock, (done) => {
    const controller = new AbortController()
    const abort = (): void => controller.abort()
    const forget = life.whenOver(abort)
    void requestToken(endpoint, clock.wallMs(), controller.signal).then((result) => {
      forget()
      life.later(() => done(result))
    })
    return abort
  })
}
