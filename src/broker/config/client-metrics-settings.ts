/** The settings of client metrics: those of a broker, and those of a subscription, which is a config resource (KIP-714). */

import { PATTERN_SIZE_MAX, patternSize } from '../../world/pattern-size.ts'
import type { Pattern, Patterns } from '../../world/patterns.ts'
import type { Setting } from './setting.ts'

/** Part of `brokerSettings`. */
export const clientMetricsSettings = {
  'client.metrics.enable': {
    type: 'boolean',
    default: false,
    isHiddenUnlessSet: true,
    doc: 'Whether the broker offers clients to push their metrics, which it serves on its metrics port. Kafka has a plugin in metric.reporters instead.',
  },
  'telemetry.max.bytes': {
    type: 'int',
    default: 1_048_576,
    min: 1,
    doc: 'The maximum size of the metrics that a client pushes, before and after decompression.',
  },
} as const satisfies Readonly<Record<string, Omit<Setting, 'name'>>>

/** The default is also the longest interval that a client gets. */
export const PUSH_INTERVAL_MS = { min: 100, default: 300_000, max: 3_600_000 } as const

/** The interval has no bounds here, because Kafka reports their violation with another code than a wrong type. */
export const subscriptionSettings: readonly Setting[] = [
  {
    name: 'metrics',
    type: 'list',
    default: '',
    doc: 'The prefixes of the names of the metrics to push, or * for all.',
  },
  { name: 'interval.ms', type: 'int', default: PUSH_INTERVAL_MS.default, doc: 'The time between two pushes.' },
  {
    name: 'match',
    type: 'list',
    default: '',
    doc: 'The conditions that a client must meet, each as SELECTOR=PATTERN.',
  },
]

const SELECTORS = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
] as const

/** What a condition can ask about a client. */
export type Selector = (typeof SELECTORS)[number]

/** The elements of `metrics` or `match`. */
export function elementsOf(list = ''): readonly string[] {
  return list.trim() === '' ? [] : list.split(',').map((element) => element.trim())
}

/** Compiles the conditions of `match`, or says what is wrong. Of a repeated selector, the last pattern counts. */
export function parseMatch(match: string | undefined, patterns: Patterns): ReadonlyMap<Selector, Pattern> | string {
  const texts = new Map<Selector, string>()
  for (const condition of elementsOf(match)) {
    const [name, text, ...rest] = condition.split('=').map((part) => part.trim())
    const selector = SELECTORS.find((each) => each === name)
    if (selector === undefined || !text || rest.length > 0)
      return `Each condition of match must be SELECTOR=PATTERN, with one of ${SELECTORS.join(', ')}.`
    texts.set(selector, text)
  }
  const compiled = new Map<Selector, Pattern>()
  for (const [selector, text] of texts) {
    const pattern =
      patternSize(text) > PATTERN_SIZE_MAX
        ? `it expands to over ${PATTERN_SIZE_MAX} characters`
        : patterns.compile(text)
    if (typeof pattern === 'string') return `The pattern for ${selector} is not a valid RE2 expression: ${pattern}.`
    compiled.set(selector, pattern)
  }
  return compiled
}
