/** Validates a subscription to client metrics (KIP-714). Error codes match Kafka's `ClientMetricsConfigs`. */

import { errorCode } from '../../protocol/errors.ts'
import type { Patterns } from '../../world/patterns.ts'
import { elementsOf, PUSH_INTERVAL_MS, parseMatch } from '../config/client-metrics-settings.ts'
import { invalid, Refusal } from './refusal.ts'

/** Checks the settings that a subscription would have, whose names and types are valid. */
export function problemOfSubscription(settings: ReadonlyMap<string, string>, patterns: Patterns): Refusal | undefined {
  const gappy = ['metrics', 'match'].find((name) => elementsOf(settings.get(name)).includes(''))
  if (gappy !== undefined) return new Refusal(errorCode.INVALID_CONFIG, `The list ${gappy} has an empty element.`)
  const { min, max } = PUSH_INTERVAL_MS
  const intervalMs = Number(settings.get('interval.ms') ?? min)
  if (intervalMs < min || intervalMs > max)
    return invalid(`interval.ms must be from ${min} to ${max}, not ${intervalMs}.`)
  const match = parseMatch(settings.get('match'), patterns)
  return typeof match === 'string' ? new Refusal(errorCode.INVALID_CONFIG, match) : undefined
}
