/** The HTTP requests that dependencies have received, and that may have changed something there. */

import { decodeUtf8 } from '../../../protocol/utf8.ts'
import { routeOf } from '../../../sim/faults/step.ts'
import type { Unjudged } from '../comparison/unjudged.ts'
import { graphqlFailureOf, graphqlOperationOf } from '../sites/graphql.ts'
import { isRead } from '../sites/routes.ts'
import { type Item, itemOf, type Place, splitAt } from './outcome.ts'
import { textOf } from './records.ts'
import { withoutTimes } from './times.ts'

export interface ReceivedRequest {
  readonly method: string
  readonly path: string
  /** Without the question mark. */
  readonly query: string
  /** The names are in lower case. */
  readonly headers: ReadonlyMap<string, string>
  /** Decompressed. Undefined if that has failed, or if it is too large. */
  readonly body: Uint8Array | undefined
  /** It is higher for a request that has reached the host later. */
  readonly arrival: number
}

interface Kept {
  readonly item: Item
  readonly arrival: number
}

/** HTTP defines these as idempotent. */
const REPEATABLE = ['PUT', 'DELETE']
/** `X-Request-Id` is not among them, because most servers only log it. */
const IDEMPOTENCY_KEY =
  /idempoten|dedup(e|lication)?[-_]?(id|key)$|^(paypal|repeatability)-request-id$|^x-amzn?-client-token$|ClientRequestToken$/i
/** Each start of a process logs in again. */
const LOGIN = /\/(oauth2?|openid-connect)\/(v[\d.]+\/)?token$|^\/token$/
const BINARY_TYPE = /proto(buf)?\b|grpc|msgpack|cbor|thrift/

export class ReceivedRequests {
  /** What the places leave out. */
  readonly omitted = new Set<string>()
  /** By host and path, the PUT that has decided what is stored there, and its copy that says so. */
  readonly #latestPuts = new Map<string, Kept & { readonly marked: Item }>()
  /** By host and route. A request that may be repeated has the same key each time. */
  readonly #received = new Map<string, Map<unknown, Kept>>()
  /** The reasons, by host and route. */
  readonly #unjudged = new Map<string, string>()

  /** The items are in the order of their arrival. One that has not changed is the same object each time. */
  get places(): readonly Place[] {
    const latest = new Map([...this.#latestPuts.values()].map(({ item, marked }) => [item, marked]))
    return [...this.#received].map(([name, requests]) => {
      const inOrder = [...requests.values()].sort((a, b) => a.arrival - b.arrival)
      return { kind: 'host', name, items: inOrder.map(({ item }) => latest.get(item) ?? item) }
    })
  }

  get unjudged(): readonly Unjudged[] {
    return [...this.#unjudged].map(([name, reason]) => ({ name, reason }))
  }

  /** A request that is refused or sent elsewhere has no effect. The body of the response matters only for GraphQL. */
  note(host: string, request: ReceivedRequest, status: number | undefined, response = ''): void {
    const { method, path, headers, body } = request
    const text = body === undefined ? '' : textOf(body)
    const operation = graphqlOperationOf(text)
    if (isRead(method, text) || (status ?? 0) >= 400 || status === 307 || status === 308) return
    if (operation !== undefined && graphqlFailureOf(response) === 'total') return
    if (LOGIN.test(path)) return void this.omitted.add(`logins at ${host}`)
    const place = host + routeOf(path)
    if (status === undefined)
      return void this.#unjudged.set(place, 'a request got no response, so it may have had an effect')
    if (body === undefined)
      return void this.#unjudged.set(place, 'a body is too large, incomplete or in an unknown encoding')
    const item = requestItem(request, text)
    // Such a request may be a mere read. If its repeats count once, it can be compared all the same.
    const isOpaque = operation === 'persisted' || BINARY_TYPE.test(headers.get('content-type') ?? '') || isBinary(body)
    if (isOpaque && !REPEATABLE.includes(method) && keyOf(item) === undefined)
      this.#unjudged.set(place, 'the bodies of its requests do not show whether they change anything')
    else this.#add(host, request, item)
  }

  #add(host: string, { method, path, arrival }: ReceivedRequest, item: Item): void {
    const requests = this.#received.getOrInsertComputed(host + routeOf(path), () => new Map<unknown, Kept>())
    const parts = splitAt('body', item)
    const partsWithKey = new Map<string | undefined, number>()
    const firstKey = keyOf(item)
    for (const part of parts) {
      const key = keyOf(part) ?? firstKey
      const at = partsWithKey.get(key) ?? 0
      partsWithKey.set(key, at + 1)
      const sameAs = key === undefined ? REPEATABLE.includes(method) && withoutTimes([...part].join()) : `${key} ${at}`
      const identity = sameAs === false ? part : `${method} ${path} ${sameAs}`
      const kept = requests.getOrInsertComputed(identity, () => ({ item: part, arrival }))
      if (method === 'PUT' && part === parts[0]) this.#notePut(host + path, { item: kept.item, arrival })
    }
  }

  #notePut(url: string, put: Kept): void {
    const latest = this.#latestPuts.get(url)
    if (latest !== undefined && latest.arrival > put.arrival) return
    const marked = latest?.item === put.item ? latest.marked : new Map(put.item).set('is-last-put', 'true')
    this.#latestPuts.set(url, { ...put, marked })
  }
}

function requestItem({ method, path, query, headers }: ReceivedRequest, text: string): Item {
  const type = headers.get('content-type') ?? ''
  const boundary = /boundary="?([^";]+)/.exec(type)?.[1]
  const body = boundary === undefined ? text : text.replaceAll(`--${boundary}`, '--')
  // curl and Python's urllib declare JSON as a form by default.
  const isForm = type.includes('x-www-form-urlencoded') && !/^\s*[[{]/.test(text)
  return itemOf({
    method,
    path,
    query: formOf(query),
    body: isForm ? formOf(text) : body || null,
    ...Object.fromEntries([...headers].filter(([name]) => IDEMPOTENCY_KEY.test(name))),
  })
}

/** Binary data may happen to be valid UTF-8, but then it has control characters. */
function isBinary(body: Uint8Array): boolean {
  return /[^\P{Cc}\s]/u.test(decodeUtf8(body) ?? '\0')
}

function keyOf(item: Item): string | undefined {
  return [...item].find(([field, value]) => IDEMPOTENCY_KEY.test(field) && !/^(true|false|)$/.test(value))?.[1]
}

/** The values of a repeated name are joined. */
function formOf(text: string): object | null {
  const fields = new Map<string, string>()
  for (const [, name, value] of text.matchAll(/([^&=]+)=?([^&]*)/g)) {
    const field = unescaped(name!)
    fields.set(field, (fields.has(field) ? `${fields.get(field)},` : '') + unescaped(value!))
  }
  return fields.size === 0 ? null : Object.fromEntries(fields)
}

function unescaped(text: string): string {
  const bytesOf = (run: string) => Uint8Array.from(run.slice(1).split('%'), (hex) => Number.parseInt(hex, 16))
  return text.replaceAll('+', ' ').replace(/(?:%[\da-f]{2})+/gi, (run) => textOf(bytesOf(run)))
}
