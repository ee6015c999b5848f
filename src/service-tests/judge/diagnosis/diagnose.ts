/**
 * Names the mistake behind a failure, from the kind of damage, the fault, and the order of steps. It never decides a verdict.
 * A mistake is named only if steps show it, and no rule takes what the others have left.
 */

import type { Blame, Mistake } from './blame.ts'
import { type Evidence, isEffect, isResponse, stepName, type TrailStep } from './evidence.ts'
import type { StepOrder } from './step-order.ts'
import { LEAVE } from './stopped-consumers.ts'
import { UnfinishedWork } from './unfinished-work.ts'

/** A correct client may have a few commits on their way when it loses its membership. */
const REFUSED_COMMITS_MAX = 3
/** These concern the handling of an input. A job rightly does its work after the commit. */
const OF_HANDLERS: readonly Mistake[] = ['early-commit', 'dual-write', 'partial-batch', 'overtaking-commit']

/** Returns undefined if no mistake fits. */
export function diagnose(evidence: Evidence, order: StepOrder): Blame | undefined {
  const blame = blameFor(evidence, order)
  const work = blame?.other ?? blame?.step
  if (blame === undefined || work === undefined || !order.isOfJob(work)) return blame
  return OF_HANDLERS.includes(blame.mistake) ? undefined : { ...blame, isOfJob: true }
}

function blameFor(evidence: Evidence, order: StepOrder): Blame | undefined {
  const { differences, disturbance, isStuck } = evidence
  const kind = differences[0]?.kind
  // A user's check may also fail at what the service rightly does with such a record.
  if (disturbance === 'garbage')
    return isStuck || evidence.hasCrashed || kind !== undefined ? { mistake: 'blocking-record' } : undefined
  if (disturbance === 'no-offsets' && (kind === 'lost' || kind === 'changed')) return { mistake: 'skipped-backlog' }
  if (evidence.hasCrashed)
    return ['broker', 'error', 'outage', 'doubt'].includes(disturbance) ? { mistake: 'unhandled-error' } : undefined
  if (isStuck) return ofStuckRun(evidence, order)
  if (kind === undefined) return ofCheck(evidence, order)
  const step = order.writer()
  if (step === undefined || differences[0]!.isParked) return undefined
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
  return hasSwallowed(evidence, order) ? { mistake: 'swallowed-error', step: order.struck, other: step } : undefined
}

function ofStuckRun(evidence: Evidence, order: StepOrder): Blame | undefined {
  if (evidence.refusedCommits > REFUSED_COMMITS_MAX)
    return { mistake: 'retried-commit', step: order.after.findLast(isCommit) }
  const step = order.endlessRetry()
  // If each attempt succeeds and its commit is refused, the record is not to blame.
  if (
    step?.fate === undefined &&
    order.after.filter((each) => isCommit(each) && each.fate).length > REFUSED_COMMITS_MAX
  )
    return undefined
  if (step !== undefined) return { mistake: 'blocking-record', step, isTentative: step.fate !== 'failed' }
  return ofStoppedConsumer(evidence) ?? ofAbort(order)
}

/** A handler that hangs stops the fetches too, so silence proves nothing while an input is being worked on. */
function ofStoppedConsumer({ steps, healthy, hasRequests }: Evidence): Blame | undefined {
  const consumers = new Set(
    healthy.filter((step) => step.kind === 'receive' || isCommit(step)).map(({ process }) => process),
  )
  const isIdle = ({ who }: TrailStep) => {
    const last = steps.findLast(
      (step) => step.who === who && (step.marks.length > 0 || step.kind === 'exit' || isCommit(step)),
    )
    return last === undefined || last.kind === 'done' || last.kind === 'exit'
  }
  const quit = steps.find(
    (step) =>
      step.kind === 'quit' &&
      (consumers.has(step.process) || (consumers.size === 0 && !hasRequests)) &&
      (stepName(step) === LEAVE || isIdle(step)),
  )
  return quit && { mistake: 'stopped-consumer', shown: [quit] }
}

function ofAbort(order: StepOrder): Blame | undefined {
  const shown = order.abortWithoutRewind()
  return shown && { mistake: 'abort-without-rewind', step: shown[0], shown }
}

function isCommit(step: TrailStep): boolean {
  return step.kind === 'done' && !isResponse(step)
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
  if (receives(healthy) && !receives(evidence.steps)) return ofStoppedConsumer(evidence)
  const isAttempt = (each: TrailStep) => each.site === step.site && (each.fate !== undefined || order.isOfHurt(each))
  if (evidence.isAtStart && !evidence.steps.some(isAttempt))
    return { mistake: 'degraded-start', step, isTentative: true }
  const isUnheard = disturbance === 'broker' ? acks.some((each) => each >= 0) : acks.includes(0)
  if (step.kind === 'send' && isUnheard) return { mistake: 'weak-acks', step }
  if (disturbance === 'delay' || disturbance === 'race') {
    const read = order.readBefore(step)
    if (step.kind === 'send' && read !== undefined) return { mistake: 'skipping-cursor', step: read }
    return disturbance === 'race' ? { mistake: 'race', step, other: read } : undefined
  }
  const work = UnfinishedWork.of(evidence, order, step)
  if (work?.held === undefined && order.isSkippedAfterRestart(step) && order.earlyRemoval(step) === undefined)
    return { mistake: 'state-in-memory', step, isTentative: true }
  const early = ofAbort(order) ?? ofEarlyEnd(order, step)
  if (early !== undefined) return early
  const refused = struck?.fate === 'failed' ? [struck.site] : []
  const again = order.repeatWithout(step.process, [step.site, ...refused])
  // What follows the commit of an input belongs to a later event of its entity, unless the input was put aside or refused.
  const comesBack = order.detour()?.kind === 'send' || (hasGoneOn(evidence, order) && work && isResponse(work.done))
  const doneAt = work === undefined || comesBack ? -1 : order.after.indexOf(work.done)
  const repeat = doneAt >= 0 && order.after.includes(again!, doneAt) ? undefined : again
  const isDoneByRepeat = repeat !== undefined && repeat.atUs <= (work?.done.atUs ?? 0)
  if (work?.held !== undefined && !isDoneByRepeat && !hasGoneOn(evidence, order)) return work.blame()
  const skipped = repeat && ofSkippedRepeat(order, repeat, step)
  if (skipped !== undefined) return skipped
  // The input got another attempt, so the service had not given it up.
  if (repeat !== undefined || order.isHandedBack()) return undefined
  const [first, ...retries] = disturbance === 'outage' ? (work?.failures ?? []) : []
  if (retries.length > 0) {
    const tried = { attempts: retries.length + 1, waitedUs: retries.at(-1)!.atUs - first!.atUs }
    return { mistake: 'exhausted-retries', step: first, ...tried, shown: [first, retries.at(-1), work!.done] }
  }
  if (hasGoneOn(evidence, order) || first !== undefined)
    return { mistake: 'swallowed-error', step: struck ?? step, isTentative: struck === undefined }
  if (!hasRequests && healthy.every(({ kind }) => kind !== 'done')) return { mistake: 'skipped-backlog' }
  if (disturbance === 'twice' || disturbance === 'broker') return undefined
  return order.surplusAt(step) > 0 ? undefined : work?.blame()
}

/** The input has come again, and the service has left this effect out. */
function ofSkippedRepeat(order: StepOrder, repeat: TrailStep, effect: TrailStep): Blame | undefined {
  const { struck } = order
  const mayHaveHappened = struck?.site === effect.site && struck.fate === undefined && struck.marks.length === 0
  if (mayHaveHappened && order.surplusAt(effect) >= 0) return undefined
  const marker = order.markerFor(repeat)
  if (marker !== undefined) return { mistake: 'dual-write', step: marker, other: effect, shown: [marker, repeat] }
  const failure = order.failureBefore(repeat)
  return failure && { mistake: 'state-in-memory', step: effect, isTentative: true, shown: [failure, repeat] }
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
  const isPutAside = order.detour()?.kind === 'send'
  // A write that waits while its process stops may arrive after those of the next process, and overwrite them.
  if (surplus > 0 && disturbance === 'stop' && step === struck) return undefined
  // A copy that was put aside comes late, so it also spoils a value whose write may be repeated at once.
  if (surplus > 0)
    return order.lacksOtherWrite(step) ? undefined : { mistake: 'not-idempotent', step, isTentative: isPutAside }
  if (surplus < 0 || order.earlyDone(step.process) !== undefined) return ofLoss(evidence, order)
  if (isPutAside) return order.isOvertaken(step) ? ofOrder(evidence, order, step) : undefined
  const shown = order.writesFromMemory(step)
  const ofMemory = shown && ({ mistake: 'state-in-memory', step, isTentative: true, shown } as const)
  if (order.wasRolledBack(step) && ofMemory !== undefined) return ofMemory
  if (struck === undefined || !hasSwallowed(evidence, order)) return ofMemory
  const isGivenUp = order.surplusAt(struck) < 0
  if (isEffect(struck) && (struck.fate === undefined || !isGivenUp)) return ofMemory
  return { mistake: 'swallowed-error', step: struck, isTentative: isEffect(struck) || !isGivenUp }
}

function hasSwallowed(evidence: Evidence, order: StepOrder): boolean {
  return hasGoneOn(evidence, order) && !order.isHandedBack()
}

/** Whether the service got an error, and has survived it. */
function hasGoneOn({ disturbance }: Evidence, { after, struck }: StepOrder): boolean {
  const hasExited = after.some(({ kind, who }) => kind === 'exit' && who === (struck?.who ?? who))
  return ['error', 'outage', 'doubt'].includes(disturbance) && struck?.kind !== 'done' && !hasExited
}
