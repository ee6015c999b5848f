/** What one relay has seen on all its connections: the HTTP requests, the replies of the warm-up, and what cannot be compared. */

import { secrets } from '../../../../real/secrets/secrets.ts'
import type { Unjudged } from '../../../judge/comparison/unjudged.ts'
import type { Place } from '../../../judge/outcome/outcome.ts'
import { ReceivedRequests } from '../../../judge/outcome/received-requests.ts'
import type { StepFailure, StepTally } from '../../../judge/sites/step-health.ts'
import type { HttpExchange, Protocol, Reply, RequestName } from '../protocols/protocol.ts'
import type { Dependency } from '../service-test.ts'
import type { Sites, Trap } from './sites.ts'

const NAMES_MAX = 1000
const CODES_MAX = 10
const ERROR_LENGTH_MAX = 300
/** For all HTTP requests together. Each counts with its body and this much more. */
const KEPT = { bytesMax: 100 * 2 ** 20, bytesEach: 1000 } as const

const unseen = {
  PostgreSQL: { reason: 'its tables are not read', remedy: 'give --dependency its postgres:// URL' },
  MySQL: { reason: 'samsa does not read the tables of MySQL' },
  Redis: { reason: 'samsa does not read the keys of Redis in real time' },
  unreadable: {
    reason: 'its requests are encrypted, or in a protocol that samsa does not read',
    remedy:
      'use HTTP/1 without TLS for an API, or a postgres:// URL for PostgreSQL; for MongoDB or another server, write a check and name the server in --checked',
  },
  full: { reason: 'it has got more requests than samsa keeps', remedy: 'run fewer rounds at a time with --only' },
} as const

interface Tally {
  readonly name: RequestName
  readonly failures: Map<string, StepFailure>
  attempts: number
  lastChange: number
  isBackground: boolean
}

export class DependencyTraffic {
  hasHttp = false
  readonly #dependency: Dependency
  readonly #sites: Sites
  readonly #received = new ReceivedRequests()
  /** By `keyOf`. */
  readonly #tallies = new Map<string, Tally>()
  /** The names of the statements that have changed a row. */
  readonly #changing = new Set<string>()
  /** The keys of the requests of a start, which each restart repeats. */
  readonly #ofStart = new Set<string>()
  readonly #unseen = new Set<keyof typeof unseen>()
  #arrivals = 0
  #keptBytes = 0

  constructor(dependency: Dependency, sites: Sites) {
    this.#dependency = dependency
    this.#sites = sites
  }

  get places(): readonly Place[] {
    return this.#received.places
  }

  get unjudged(): readonly Unjudged[] {
    const { name } = this.#dependency
    return [...[...this.#unseen].map((why) => ({ name, ...unseen[why] })), ...this.#received.unjudged]
  }

  get tallies(): readonly StepTally[] {
    const { name: database } = this.#dependency
    return [...this.#tallies.values()].map(({ name: { text, kind, sql }, failures, ...counts }) => ({
      ...counts,
      site: `${database} ${text}`,
      place: `${database}.${text.split(' ').at(-1)}`,
      database,
      isWrite: kind !== 'read',
      failures: [...failures.values()],
      hasChanged: sql?.countsRows ? this.#changing.has(text) : undefined,
    }))
  }

  /** The sites of the inputs' statements that have never found a row, unless rows were inserted into that table later. */
  get emptyLookups(): readonly string[] {
    const isEmpty = ({ name: { text, sql }, attempts, failures, isBackground }: Tally) =>
      sql !== undefined &&
      /^(SELECT|UPDATE) /.test(text) &&
      attempts > 0 &&
      failures.size === 0 &&
      !isBackground &&
      ![text, text.replace(/^\w+/, 'INSERT')].some((each) => this.#changing.has(each))
    return [
      ...new Set(
        [...this.#tallies.values()].filter(isEmpty).map(({ name }) => `${this.#dependency.name} ${name.text}`),
      ),
    ]
  }

  /** Reports the request as a step, and returns the trap if it takes that. */
  see(name: RequestName, protocol: Protocol['name'] | undefined, sent = ''): Trap | undefined {
    const { text, sql, ...rest } = name
    const { phase } = this.#sites
    const { name: subject, url, isRegistry } = this.#dependency
    const step = { ...rest, site: `${subject} ${text}`, subject, ...(sql?.isCommit && { isCommit: true as const }) }
    this.hasHttp ||= protocol === 'HTTP'
    if (isRegistry) return this.#sites.see({ ...step, kind: 'read', isCached: true }, false, '')
    this.#tallyOf(name)
    if (phase === 'start' && this.#ofStart.size < NAMES_MAX) this.#ofStart.add(keyOf(name))
    const isOfStart = phase === 'start' || (phase === 'rounds' && this.#ofStart.has(keyOf(name)))
    if (name.kind !== 'read' && protocol !== 'HTTP' && url === undefined && !isOfStart)
      this.#unseen.add(protocol ?? 'unreadable')
    return this.#sites.see(step, false, sent)
  }

  onReply(name: RequestName, { failure, hasRows }: Reply): void {
    const tally = this.#tallyOf(name)
    if (tally === undefined) return
    tally.attempts++
    if (hasRows && name.sql?.countsRows) tally.lastChange = tally.attempts
    if (hasRows) this.#changing.add(name.text)
    if (failure === undefined || tally.failures.size === CODES_MAX) return
    const { code } = failure
    const text = secrets
      .hideInOutput(failure.text)
      .slice(0, ERROR_LENGTH_MAX)
      .replace(/\p{Cc}+/gu, ' ')
    tally.failures.set(code, { code, text, count: (tally.failures.get(code)?.count ?? 0) + 1 })
  }

  nextArrival(): number {
    return this.#arrivals++
  }

  onExchange({ request, status, response }: HttpExchange): void {
    if (this.#dependency.isRegistry) return
    const { path, query, body } = request
    this.#keptBytes += KEPT.bytesEach + path.length + query.length + (body?.length ?? 0)
    if (this.#keptBytes > KEPT.bytesMax) this.#unseen.add('full')
    else this.#received.note(this.#dependency.name, { ...request, path: secrets.hide(path) }, status, response)
  }

  /** Returns undefined outside the warm-up, and for the registry. */
  #tallyOf(name: RequestName): Tally | undefined {
    const { phase } = this.#sites
    const key = keyOf(name)
    if (phase === 'start' || phase === 'rounds' || this.#dependency.isRegistry) return undefined
    if (this.#tallies.size === NAMES_MAX && !this.#tallies.has(key)) return undefined
    const tally = this.#tallies.getOrInsertComputed(key, () => ({
      name,
      failures: new Map(),
      attempts: 0,
      lastChange: 0,
      isBackground: this.#ofStart.has(key),
    }))
    tally.isBackground ||= phase === 'idle'
    return tally
  }
}

function keyOf({ text, sql }: RequestName): string {
  return `${text} ${sql?.shape}`
}
