/**
 * Measures the new connections of each IP address against its `connection_creation_rate`, or else against that of the default
 * entity (KIP-612). Only addresses with a quota are measured.
 */

import { CONNECTION_RATE } from '../config/quota-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { addressBytes } from '../metadata/ip-address.ts'
import type { Observer } from '../observe/observer.ts'
import type { ClientQuotasOptions } from './client-quotas.ts'
import { RateWindow, windowShapeOf } from './rate-window.ts'
import { quotaRules } from './rules.ts'

/** Beyond this number, the address that was inactive longest is forgotten. */
const ADDRESSES_MAX = 30_000
/** An idle acceptor of Kafka closes held connections this often. A shorter time would double the attempts of a client that retries at once. */
const HELD_MS_MIN = 500

export class AddressQuotas {
  readonly #options: ClientQuotasOptions
  /** Least recently active first. */
  readonly #windows = new Map<string, RateWindow>()
  #rates: ReadonlyMap<string | null, number> = new Map()
  /** The end of the image from which `#rates` was read. */
  #imageOffset = -1

  constructor(options: ClientQuotasOptions) {
    this.#options = options
  }

  /** The connections per second that the current image allows an address, or undefined if there is no limit. */
  rateOf(host: string): number | undefined {
    const { image, rules } = this.#options
    if (image.quotas.size === 0) return undefined
    if (this.#imageOffset !== image.endOffset) this.#rates = ratesIn(image, rules)
    this.#imageOffset = image.endOffset
    return this.#rates.get(rules.canonicalAddress(host)) ?? this.#rates.get(null)
  }

  /** Counts a new connection and returns 0, or returns how many ms to hold it before it is closed. That is at most one sample. */
  admit(host: string): number {
    const rate = this.rateOf(host)
    if (rate === undefined) return 0
    const { clock, settings, rules } = this.#options
    const nowMs = Math.floor(clock.monotonicUs() / 1000)
    const shape = windowShapeOf(settings)
    const opened = this.#windows.get(host) ?? new RateWindow(shape)
    this.#windows.delete(host)
    for (const [other, ofOther] of this.#windows) {
      if (this.#windows.size < ADDRESSES_MAX && ofOther.amount(nowMs) > 0) break
      this.#windows.delete(other)
    }
    this.#windows.set(host, opened)
    const count = opened.amount(nowMs)
    // An empty window of one sample has no duration, so it would never let the first connection in.
    const throttleMs = count === 0 ? 0 : rules.throttleMs(count + 1, opened.durationMs(nowMs), rate)
    // A refused connection is not counted, or retries could lock the address out.
    if (throttleMs === 0) opened.add(1, nowMs)
    return throttleMs === 0 ? 0 : Math.min(Math.max(throttleMs, HELD_MS_MIN), shape.sampleMs)
  }
}

/** Warns about quotas of host names, which only Apache Kafka accepts. Call it once the image has caught up. */
export function warnOfHostNames(image: MetadataImage, observer: Observer): void {
  const name = [...ratesIn(image).keys()].find((each) => each !== null && addressBytes(each) === undefined)
  if (name === undefined) return
  observer.warn(
    `${CONNECTION_RATE} is not enforced for host names such as ${JSON.stringify(name)}; set it for their addresses`,
  )
}

/** By canonical address; null is the default. Of several spellings of one address, the lowest rate counts. */
function ratesIn(image: MetadataImage, rules = quotaRules): ReadonlyMap<string | null, number> {
  const rates = new Map<string | null, number>()
  for (const { entity, values } of image.quotas.values()) {
    const rate = values.get(CONNECTION_RATE)
    // Kafka can store NaN.
    if (rate === undefined || Number.isNaN(rate)) continue
    const name = entity[0]?.entityName ?? null
    const address = name && rules.canonicalAddress(name)
    rates.set(address, Math.min(rate, rates.get(address) ?? rate))
  }
  return rates
}
