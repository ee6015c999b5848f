/** The requests that the hosts of one run have received, and that may have changed something there. */

import { isUtf8 } from 'node:buffer'
import { withoutTimes } from '../../../verdicts/outcome/input-names.ts'
import { type Item, itemOf, type Place, splitAt } from '../../../verdicts/outcome/outcome.ts'
import { getOrInsert } from '../../../world/maps.ts'
import type { HttpHandler } from '../definition.ts'
import { REGISTRY_HOST } from '../network/router.ts'

type Handlers = Readonly<Record<string, HttpHandler<unknown>>>

const READS = ['GET', 'HEAD', 'OPTIONS']
/** HTTP defines these as idempotent. */
const REPEATABLE = ['PUT', 'DELETE']
const IDEMPOTENCY_KEY = /idempoten/i
/** Each start of a process logs in again. */
const LOGIN = /\/(oauth2?|openid-connect)\/(v[\d.]+\/)?token$|^\/token$/

export class ReceivedRequests {
  /** What the places leave out. */
  readonly omitted = new Set<string>()
  /** By host and path, the PUT that has decided what is stored there. */
  readonly #latestPuts = new Map<string, Item | undefined>()
  /** By host and route. A request that may be repeated has the same key each time. */
  readonly #received = new Map<string, Map<unknown, Item>>()

  get places(): readonly Place[] {
    const latest = new Set(this.#latestPuts.values())
    const marked = (item: Item): Item => (latest.has(item) ? new Map(item).set('is-last-put', 'true') : item)
    return [...this.#received].map(([name, items]) => ({ kind: 'host', name, items: [...items.values()].map(marked) }))
  }

  /** The same handlers, whose requests are noted unless the response asks for a retry. */
  observed(handlers: Handlers): Handlers {
    const observe =
      (host: string, handler: HttpHandler<unknown>): HttpHandler<unknown> =>
      async (request, context) => {
        if (host === REGISTRY_HOST || READS.includes(request.method)) return await handler(request, context)
        const body = new Uint8Array(await request.clone().arrayBuffer())
        const response = await handler(request, context)
        if (response?.status < 500 && response.status !== 429) this.#note(host, request, body)
        return response
      }
    return Object.fromEntries(Object.entries(handlers).map(([host, handler]) => [host, observe(host, handler)]))
  }

  #note(host: string, { method, url, headers }: Request, bytes: Uint8Array): void {
    const { pathname: path, searchParams } = new URL(url)
    if (LOGIN.test(path)) return void this.omitted.add(`logins at ${host}`)
    const text = textOf(bytes)
    const isForm = headers.get('content-type')?.includes('x-www-form-urlencoded') === true
    const item = itemOf({
      method,
      path,
      query: searchParams.size === 0 ? null : Object.fromEntries(searchParams),
      body: isForm ? Object.fromEntries(new URLSearchParams(text)) : text || null,
      ...Object.fromEntries([...headers].filter(([name]) => IDEMPOTENCY_KEY.test(name))),
    })
    const key = [...item].find(([field, value]) => IDEMPOTENCY_KEY.test(field) && value !== '')?.[1]
    const requests = getOrInsert(this.#received, host + routeOf(path), () => new Map())
    for (const [at, part] of splitAt('body', item).entries()) {
      const sameAs = key === undefined ? REPEATABLE.includes(method) && withoutTimes([...part].join()) : `${key} ${at}`
      const identity = sameAs === false ? part : `${method} ${path} ${sameAs}`
      if (!requests.has(identity)) requests.set(identity, part)
      if (method === 'PUT' && at === 0) this.#latestPuts.set(host + path, requests.get(identity))
    }
  }
}

/** `/orders/*` for `/orders/o-7?force`. */
export function routeOf(path: string): string {
  return path.replace(/\?.*/s, '').replace(/\/(?!v\d+(\/|$))([^/]*\d[^/]*|[^/]{20,})/g, '/*')
}

/** Bytes that are not UTF-8 become one character each. */
export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString(isUtf8(bytes) ? 'utf8' : 'latin1')
}
