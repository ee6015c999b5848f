/** Compares error codes and other parts of a response with what the model expects. */

import { errorCode, errorName } from '../../../protocol/errors.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Outcome } from '../invariant.ts'

/** Whether the code is one of these refusals, or NONE if there are none. A request with several errors may get any of them. */
function isExpected(code: number, refusals: readonly number[]): boolean {
  return refusals.length === 0 ? code === errorCode.NONE : refusals.includes(code)
}

/** `what` says what was requested, as the subject of a sentence. Each alternative has the refusals for one state. */
export function checkCode(what: string, code: number, ...alternatives: readonly (readonly number[])[]): true | string {
  if (alternatives.some((refusals) => isExpected(code, refusals))) return true
  return `${what} returned ${errorName(code)}; expected ${alternatives.at(-1)?.map(errorName).join(' or ') || 'NONE'}`
}

/** Holds if the response equals one of the alternatives as JSON. The last alternative is the newest. */
export function checkEquals(what: string, actual: unknown, alternatives: readonly unknown[]): Outcome {
  const text = JSON.stringify(actual)
  if (alternatives.some((expected) => JSON.stringify(expected) === text)) return true
  return `${what} returned ${text}; expected ${JSON.stringify(alternatives.at(-1))}`
}

/** Holds if the value is in `[least, most]`. */
export function checkBetween(what: string, value: number, least: number, most: number): true | string {
  if (value >= least && value <= most) return true
  return `${what} ${value}; expected ${least === most ? least : `${least} to ${most}`}`
}

/** The first violation, or `true`. */
export function firstViolation(...outcomes: readonly Outcome[]): Outcome {
  return outcomes.find((outcome) => outcome !== undefined && outcome !== true) ?? true
}

/** Kafka's `Topic.validate`. */
export function isValidTopicName(name: string): boolean {
  return /^[\w.-]{1,249}$/.test(name) && name !== '.' && name !== '..'
}

/** Kafka's `Topic.isInternal`. The list is not the broker's, so that a topic missing from that one is reported. */
export function isInternalName(name: string): boolean {
  return ['__consumer_offsets', '__transaction_state', '__share_group_state'].includes(name)
}

/** Whether any part of a response has one of these error codes. */
export function hasCode(part: unknown, ...codes: readonly number[]): boolean {
  if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return false
  if (Array.isArray(part)) return part.some((inner) => hasCode(inner, ...codes))
  if ('errorCode' in part && codes.includes(part.errorCode as number)) return true
  for (const name in part)
    if (typeof part[name as never] === 'object' && hasCode(part[name as never], ...codes)) return true
  return false
}

/** The errors for a request that needs this topic. */
export function topicErrors(state: PastState, name: string): readonly number[] {
  return codesIf({ INVALID_TOPIC_EXCEPTION: !isValidTopicName(name), UNKNOWN_TOPIC_OR_PARTITION: !state.topicId(name) })
}
