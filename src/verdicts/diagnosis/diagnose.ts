/** Names the mistake behind a failure, from the kind of damage, the fault, and the order of steps. It never decides a verdict. */

import { type Evidence, isEffect, isResponse, type TrailStep } from './evidence.ts'
import type { StepOrder } from './step-order.ts'

/** Each has a section in the recipes. */
export type Mistake =
  | 'early-commit'
  | 'swallowed-error'
  | 'dual-write'
  | 'early-removal'
  | 'skipping-cursor'
  | 'not-idempotent'
  | 'regenerated-value'
  | 'state-in-memory'
  | 'race'
  | 'stale-write'
  | 'overtaking-retry'
  | 'blocking-record'
  | 'stopped-consumer'
  | 'retried-commit'
  | 'unhandled-error'
  | 'reset-at-start'
  | 'skipped-backlog'
  | 'weak-acks'

export interface Blame {
  readonly mistake: Mistake
  /** The step that has to change, and one that takes part. */
  readonly step?: TrailStep | undefined
  readonly other?: TrailStep | undefined
  /** Set if other mistakes leave the same steps under this fault. */
  readonly isTentative?: boolean
}

/** A correct client may have a few commits on their way when it loses its membership. */
const REFUSED_COMMITS_MAX = 3

/** Returns undefined if no mistake fits. */
export function diagnose(evidence: Evidence, order: StepOrder): Blame | undefined {
  const { differences, disturbance, isStuck } = evidence
  const kind = differences[0]?.kind
  if (disturbance === 'garbage') return { mistake: 'blocking-record' }
  if (disturbance === 'no-offsets' && (kind === 'lost' || kind === 'changed')) return { mistake: 'skipped-backlog' }
  if (evidence.hasCrashed)
    return ['broker', 'error', 'doubt'].includes(disturbance) ? { mistake: 'unhandled-error' } : undefined
  if (isStuck) return ofStandstill(evidence, order)
  if (kind === undefined) return ofCheck(evidence, order)
  const step = order.writer()
  if (step === undefined) return undefined
  if (step.kind === 'write' && order.isEmptied(step)) return { mistake: 'reset-at-start', step, isTentative: true }
  if (kind === 'lost') return ofLoss(evidence, order)
  if (kind === 'reordered') return ofOrder(evidence, order, step)
  if (disturbance === 'race') return { mistake: 'race', step, other: order.readBefore(step) }
  if (kind === 'doubled') return { mistake: 'not-idempotent', step }
  if (kind === 'changed') {
    const blame = ofWrongValue(evidence, order, step)
    // A race needs no fault, so it can spoil a value whatever the fault has done.
    return blame && order.mayHaveRaced(step) ? { ...blame, isTentative: true } : blame
  }
  if (order.after.some((each) => order.isOfHurt(each) && order.isRepeat(each)))
    return { mistake: 'not-idempotent', step, isTentative: true }
  // A row with a generated id has no marks, so only the number of its writes shows the repeat of a request.
  if (evidence.hasRequests && step.marks.length === 0 && order.surplusAt(step) > 0)
    return { mistake: 'not-idempotent', step, isTentative: true }
  return hasGoneOn(evidence, order) ? { mistake: 'swallowed-error', step: order.struck, other: step } : undefined
}

function ofStandstill({ hasRequests, healthy, refusedCommits }: Evidence, order: StepOrder): Blame | undefined {
  const isCommit = (each: TrailStep) => each.kind === 'done' && !isResponse(each)
  if (refusedCommits > REFUSED_COMMITS_MAX) return { mistake: 'retried-commit', step: order.after.findLast(isCommit) }
  const step = order.endlessRetry()
  if (step !== undefined) return { mistake: 'blocking-record', step, isTentative: step.fate !== 'failed' }
  const consumes = healthy.some((each) => each.kind === 'receive' || isCommit(each))
  return hasRequests && !consumes ? undefined : { mistake: 'stopped-consumer' }
}

/** A check does not say what is wrong, so only the effect that was struck can be examined. */
function ofCheck(evidence: Evidence, order: StepOrder): Blame | undefined {
  const { struck: step } = order
  const surplus = step !== undefined && isEffect(step) ? order.surplusAt(step) : 0
  if (surplus > 0 && step!.kind === 'write') return { mistake: 'not-idempotent', step, isTentative: true }
  const blame = surplus < 0 ? ofLoss(evidence, order, step) : undefined
  return blame && { ...blame, isTentative: true }
}

function ofLoss(evidence: Evidence, order: StepOrder, step = order.missing()!): Blame | undefined {
  const { disturbance, acks, healthy, hasRequests } = evidence
  const { struck } = order
  const receives = (some: readonly TrailStep[]) =>
    some.some(({ kind, process }) => kind === 'receive' && process === step.process)
  if (receives(healthy) && !receives(evidence.steps)) return { mistake: 'stopped-consumer' }
  const isUnheard = disturbance === 'broker' ? acks.some((each) => each >= 0) : acks.includes(0)
  if (step.kind === 'send' && isUnheard) return { mistake: 'weak-acks', step }
  if (disturbance === 'delay' || disturbance === 'race') {
    const read = order.readBefore(step)
    if (step.kind === 'send' && read !== undefined) return { mistake: 'skipping-cursor', step: read }
    return disturbance === 'race' ? { mistake: 'race', step, other: read } : undefined
  }
  if (order.isSkippedAfterRestart(step) && order.earlyRemoval(step) === undefined)
    return { mistake: 'state-in-memory', step, isTentative: true }
  const early = ofEarlyEnd(order, step)
  if (early !== undefined) return early
  const refused = struck?.fate === 'failed' ? [struck.site] : []
  const repeat = order.repeatWithout(step.process, [step.site, ...refused])
  const marker = repeat && order.markerFor(repeat)
  if (marker !== undefined) return { mistake: 'dual-write', step: marker, other: step }
  if (repeat !== undefined) return { mistake: 'state-in-memory', step, isTentative: true }
  if (hasGoneOn(evidence, order))
    return { mistake: 'swallowed-error', step: struck ?? step, isTentative: struck === undefined }
  if (!hasRequests && healthy.every(({ kind }) => kind !== 'done')) return { mistake: 'skipped-backlog' }
  if (disturbance === 'twice' || disturbance === 'broker' || order.surplusAt(step) > 0) return undefined
  return { mistake: 'early-commit', step, isTentative: step !== struck }
}

/** Even without a fault, the service gives its input up before this effect. */
function ofEarlyEnd(order: StepOrder, effect: TrailStep): Blame | undefined {
  const removal = order.earlyRemoval(effect)
  if (removal !== undefined) return { mistake: 'early-removal', step: removal, other: effect }
  const done = order.earlyDone(effect.process)
  return done && { mistake: 'early-commit', step: done, other: effect }
}

function ofOrder({ disturbance }: Evidence, order: StepOrder, step: TrailStep): Blame {
  if (disturbance === 'pause') return ofEarlyEnd(order, step) ?? { mistake: 'stale-write', step, isTentative: true }
  const detour = order.detour()
  return { mistake: 'overtaking-retry', step: detour ?? step, other: detour && step, isTentative: detour === undefined }
}

/** A total or a state is wrong if its write has happened too often, too seldom, too late, or with another value. */
function ofWrongValue(evidence: Evidence, order: StepOrder, step: TrailStep): Blame | undefined {
  const { differences, disturbance } = evidence
  const { struck } = order
  if (differences[0]!.targets !== undefined) return { mistake: 'regenerated-value', step }
  if (disturbance === 'pause') {
    const other = order.readBefore(step)
    return { mistake: other === undefined ? 'stale-write' : 'race', step, other, isTentative: true }
  }
  const surplus = order.surplusAt(step)
  if (surplus > 0) return { mistake: 'not-idempotent', step }
  if (surplus < 0 || order.earlyDone(step.process) !== undefined) return ofLoss(evidence, order)
  if (order.detour()?.kind === 'send') return ofOrder(evidence, order, step)
  if (order.wasRolledBack(step)) return { mistake: 'state-in-memory', step, isTentative: true }
  if (hasGoneOn(evidence, order) && struck !== undefined)
    return { mistake: 'swallowed-error', step: struck, isTentative: isEffect(struck) || order.surplusAt(struck) >= 0 }
  return order.after.some(({ kind }) => kind === 'exit')
    ? { mistake: 'state-in-memory', step, isTentative: true }
    : undefined
}

/** Whether the service got an error, and has survived it. */
function hasGoneOn({ disturbance }: Evidence, { after, struck }: StepOrder): boolean {
  const hasExited = after.some(({ kind, who }) => kind === 'exit' && who === (struck?.who ?? who))
  return (disturbance === 'error' || disturbance === 'doubt') && struck?.kind !== 'done' && !hasExited
}
