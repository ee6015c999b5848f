/**
 * The oracle of *topic administration*. It compares the acknowledged changes with the last listing and its settings.
 *
 *   admin-0: create topic-3 → ok        admin-1: create topic-3 → ok, and nobody deleted it: created twice
 *   admin-0: delete topic-5 → ok        the last listing → topic-5, and nobody created it since: a deletion was undone
 *   admin-1: set retention.ms of topic-3 to 17 → ok, acknowledged last; shown at the end → 12: a setting was lost
 *
 * A change with an unknown outcome may take effect at any time after its invocation. A request may also be sent several
 * times (`request-copies.ts`), which has two consequences. An acknowledged change may happen again, but only if a copy
 * was still in flight. A change that was refused as already done may have been done by this very request, but only if
 * more than one copy could be applied. If the wire was not observed, both count as possible, except that a response
 * which came before any retry timeout rules out the first. The checker reports acknowledged creations that are missing
 * (`lost-topic`).
 */

import { assert } from '../../world/assert.ts'
import type { Operation, OperationOf, TopicSetting } from '../history/operation.ts'
import { type Change, type ChangeSubject, RequestCopies, type RequestPeriod } from '../history/request-copies.ts'
import type { OracleFinding } from '../oracles/oracle-anomalies.ts'

/** An attempt that may have had an effect, from its invocation to its response, if it got one. */
interface Attempt<out F extends Change> {
  readonly began: OperationOf<F>
  readonly isAnswered: boolean
  /** The index of the response; infinite if the outcome is unknown. */
  readonly endIndex: number
  /** Its duration; infinite if the outcome is unknown. */
  readonly tookUs: number
}

/**
 * If the wire was not observed, a request with a faster response counts as sent once, because retries come only after
 * seconds.
 */
const ONE_TRY_US = 1_000_000

/** Checks a history that ends with a final read. */
export function miscountedTopics(
  operations: readonly Operation[],
  copies: RequestCopies = new RequestCopies(undefined),
): readonly OracleFinding[] {
  const creations = attempts(operations, 'create-topic', copies)
  const deletions = attempts(operations, 'delete-topic', copies)
  const settings = attempts(operations, 'set-config', copies)
  return [
    ...listedTwice(operations),
    ...madeTwice(creations, deletions, copies),
    ...undoneDeletions(operations, creations, deletions, copies),
    ...lostSettings(operations, settings, new Set([...deletions].map(({ began }) => began.value)), copies),
  ]
}

function attempts<F extends Change>(
  operations: readonly Operation[],
  f: F,
  copies: RequestCopies,
): readonly Attempt<F>[] {
  const open = new Map<number, OperationOf<F>>()
  const found: Attempt<F>[] = []
  for (const operation of operations) {
    if (operation.f !== f) continue
    const one = operation as OperationOf<F>
    if (one.type === 'invoke') open.set(one.process, one)
    else {
      const began = open.get(one.process)!
      open.delete(one.process)
      const about = { began, endIndex: one.index, tookUs: one.timeUs - began.timeUs }
      const isOwnDoing = (): boolean =>
        copies.mayActTwice(subjectOf(operation), { fromUs: began.timeUs, toUs: one.timeUs })
      if (one.type === 'ok') found.push({ ...about, isAnswered: true })
      if (one.type === 'fail' && isSoAlready(one.error) && isOwnDoing()) found.push({ ...about, isAnswered: false })
      if (one.type === 'info') found.push({ ...about, ...withoutEnd, isAnswered: false })
    }
  }
  for (const began of open.values()) found.push({ began, ...withoutEnd, isAnswered: false })
  return found
}

const withoutEnd = { endIndex: Number.MAX_SAFE_INTEGER, tookUs: Number.MAX_SAFE_INTEGER } as const

function periodOf({ began, tookUs }: Attempt<Change>): RequestPeriod {
  return { fromUs: began.timeUs, toUs: began.timeUs + tookUs }
}

/** Whether the attempt may take effect, or take effect again, at or after the invocation of `other`. */
function mayFollow(attempt: Attempt<Change>, other: Operation, copies: RequestCopies): boolean {
  if (attempt.endIndex > other.index) return true
  return copies.areKnown
    ? copies.mayActAfter(subjectOf(attempt.began), periodOf(attempt), other.timeUs)
    : attempt.tookUs >= ONE_TRY_US
}

/** Whether the error says that the requested change is already done. */
function isSoAlready(error: string | undefined): boolean {
  return error === 'TOPIC_ALREADY_EXISTS' || error === 'UNKNOWN_TOPIC_OR_PARTITION'
}

function* listedTwice(operations: readonly Operation[]): Generator<OracleFinding> {
  for (const operation of operations) {
    if (operation.f !== 'list-topics' || operation.type !== 'ok') continue
    const names = operation.value.map(({ topic }) => topic)
    const twice = names.find((name, index) => names.indexOf(name) !== index)
    if (twice === undefined) continue
    yield finding('topic-made-twice', twice, `A listing shows topic ${twice} twice.`, [operation.index])
    return
  }
}

/** Finds two successive acknowledged creations of one name with no deletion that could have come between them. */
function* madeTwice(
  creations: readonly Attempt<'create-topic'>[],
  deletions: readonly Attempt<'delete-topic'>[],
  copies: RequestCopies,
): Generator<OracleFinding> {
  const answered = creations.filter(({ isAnswered }) => isAnswered)
  for (const [index, first] of answered.entries()) {
    const name = first.began.value.topic
    const second = answered.slice(index + 1).find(({ began }) => began.value.topic === name)
    if (second === undefined) continue
    const latest = Math.max(first.endIndex, second.endIndex)
    const earliest = first.began.index < second.began.index ? first.began : second.began
    // Responses may arrive late and out of order. A deletion may have come between if it was invoked before the later
    // response, and had not ended when the first creation was invoked.
    const liesBetween = (deletion: Attempt<'delete-topic'>): boolean =>
      deletion.began.index < latest && mayFollow(deletion, earliest, copies)
    if (deletions.some((deletion) => deletion.began.value === name && liesBetween(deletion))) continue
    const message = `The creation of topic ${name} was acknowledged twice, but it was never deleted.`
    yield finding('topic-made-twice', name, message, [first.endIndex, second.endIndex])
  }
}

/** Finds topics in the last listing that were deleted before it and not created again. */
function* undoneDeletions(
  operations: readonly Operation[],
  creations: readonly Attempt<'create-topic'>[],
  deletions: readonly Attempt<'delete-topic'>[],
  copies: RequestCopies,
): Generator<OracleFinding> {
  const listing = lastOf(operations, 'list-topics')
  if (listing === undefined) return
  const shown = new Set(listing.ok.value.map(({ topic }) => topic))
  for (const { began, isAnswered, endIndex } of deletions) {
    const name = began.value
    if (!isAnswered || endIndex > listing.askedIndex || !shown.has(name)) continue
    // If a creation was acknowledged before the deletion was invoked, the deletion removed that topic.
    const isAgain = (creation: Attempt<'create-topic'>) =>
      creation.began.value.topic === name && mayFollow(creation, began, copies)
    if (creations.some(isAgain)) continue
    const message = `Topic ${name}, whose deletion was acknowledged, appears in the final listing.`
    yield finding('deletion-undone', name, message, [endIndex, listing.ok.index])
  }
}

/** Skips topics that a client tried to delete, because a recreated topic has default settings. */
function* lostSettings(
  operations: readonly Operation[],
  settings: readonly Attempt<'set-config'>[],
  deleted: ReadonlySet<string>,
  copies: RequestCopies,
): Generator<OracleFinding> {
  const description = lastOf(operations, 'describe-configs')
  if (description === undefined) return
  for (const shown of description.ok.value.filter(({ topic }) => !deleted.has(topic))) {
    const own = settings.filter(({ began }) => isSameSetting(began.value, shown))
    const before = own.filter(({ isAnswered, endIndex }) => isAnswered && endIndex < description.askedIndex)
    if (before.length === 0) continue
    const isSuperseded = (attempt: Attempt<'set-config'>) =>
      before.some(({ began }) => began !== attempt.began && !mayFollow(attempt, began, copies))
    const allowed = own.filter((attempt) => !isSuperseded(attempt)).map(({ began }) => began.value.text)
    if (allowed.includes(shown.text)) continue
    const { topic, setting, text } = shown
    const message = `${setting} of topic ${topic} is reported as ${text}, but ${allowed.join(' or ')} was set.`
    yield finding('setting-lost', topic, message, [...before.map(({ endIndex }) => endIndex), description.ok.index])
  }
}

/** The change that an operation requests. */
function subjectOf(operation: Operation): ChangeSubject {
  if (operation.f === 'create-topic') return { change: operation.f, topic: operation.value.topic }
  if (operation.f === 'delete-topic') return { change: operation.f, topic: operation.value }
  assert(operation.f === 'set-config', 'only changes travel in copies')
  return { change: operation.f, ...operation.value }
}

function isSameSetting(one: TopicSetting, other: TopicSetting): boolean {
  return one.topic === other.topic && one.setting === other.setting
}

/** The last operation of this kind that ended `ok`, and the index of its invocation. */
function lastOf<F extends 'list-topics' | 'describe-configs'>(
  operations: readonly Operation[],
  f: F,
): { readonly ok: OperationOf<F>; readonly askedIndex: number } | undefined {
  const ok = operations.findLast((operation) => operation.f === f && operation.type === 'ok') as
    | OperationOf<F>
    | undefined
  if (ok === undefined) return undefined
  const asked = operations.findLast(
    ({ index, process, type }) => index < ok.index && process === ok.process && type === 'invoke',
  )
  return { ok, askedIndex: asked?.index ?? ok.index }
}

function finding(
  anomaly: OracleFinding['anomaly'],
  key: string,
  message: string,
  operations: readonly number[],
): OracleFinding {
  return { anomaly, key, message, operations, values: [], offsets: [] }
}
