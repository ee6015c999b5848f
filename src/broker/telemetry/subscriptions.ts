/** The subscriptions to client metrics in a broker's image, and what they ask of one client (KIP-714). */

import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { Pattern, Patterns } from '../../world/patterns.ts'
import { isSameList } from '../../world/same-list.ts'
import { elementsOf, PUSH_INTERVAL_MS, parseMatch, type Selector } from '../config/client-metrics-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'

/** The sum of the subscriptions that match a client. */
export interface Requested {
  /** Sorted prefixes of names, or only `*`. */
  readonly metrics: readonly string[]
  readonly intervalMs: number
}

interface Subscription extends Requested {
  readonly match: readonly (readonly [Selector, Pattern])[]
}

/** A longer name of a client matches no pattern, which bounds the work that a client can cause. */
const NAME_LENGTH_MAX = 255

export class Subscriptions {
  readonly #image: MetadataImage
  readonly #patterns: Patterns
  #imageOffset = -1
  /** The image replaces the map of a resource whenever it changes. */
  #sources: readonly ReadonlyMap<string, string>[] = []
  #parsed: readonly Subscription[] = []
  #version = 0

  constructor(image: MetadataImage, patterns: Patterns) {
    this.#image = image
    this.#patterns = patterns
  }

  /** Catches up with the image. Returns a number that changes whenever a subscription does. */
  refresh(): number {
    const image = this.#image
    if (this.#imageOffset === image.endOffset) return this.#version
    this.#imageOffset = image.endOffset
    const type = CONFIG_RESOURCE.clientMetrics
    const sources = image.resourcesWithSettings(type).map((name) => image.settings(type, name))
    if (isSameList(sources, this.#sources)) return this.#version
    this.#sources = sources
    this.#parsed = sources.flatMap((settings) => parse(settings, this.#patterns) ?? [])
    return ++this.#version
  }

  /** What the subscriptions asked of such a client at the last `refresh`. */
  requestedOf(client: Readonly<Record<Selector, string>>): Requested {
    const matching = this.#parsed.filter(({ match }) =>
      match.every(
        ([selector, pattern]) => client[selector].length <= NAME_LENGTH_MAX && pattern.matches(client[selector]),
      ),
    )
    const metrics = new Set(matching.flatMap((each) => each.metrics))
    return {
      metrics: metrics.has('*') ? ['*'] : [...metrics].sort(),
      intervalMs: matching.reduce<number>((least, each) => Math.min(least, each.intervalMs), PUSH_INTERVAL_MS.default),
    }
  }
}

/** Undefined if it has a pattern that only Java understands, which Kafka may have stored. */
function parse(settings: ReadonlyMap<string, string>, patterns: Patterns): Subscription | undefined {
  const match = parseMatch(settings.get('match'), patterns)
  if (typeof match === 'string') return undefined
  const intervalMs = Number(settings.get('interval.ms')) || PUSH_INTERVAL_MS.default
  return { metrics: elementsOf(settings.get('metrics')), intervalMs, match: [...match] }
}
