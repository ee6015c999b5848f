/**
 * Waits until a service has done all that it will after the faults of a round, and then asks the judge. Only the outcome
 * counts: a service with an outbox rightly commits before it writes. So an output is lost only if later inputs have been
 * written and committed, and `--settle` has passed.
 */

import { becomesTrue } from '../../../cluster/polling.ts'
import { counted, duration } from '../../../render/figures.ts'
import type { CheckFailure } from './edges/check-command.ts'
import { refuse } from './effects/findings.ts'
import { type Input, namesOf } from './ledger.ts'
import type { Service } from './service.ts'
import { Finding } from './service-test.ts'
import { judgeInputs } from './warm-up/reference.ts'

const CHECK_EVERY_MS = 500
const CHECK_LINES_SHOWN = 3
/** A round waits for commits that are quicker than this many ms, so that the next fault does not hit them. */
const QUICK_COMMIT_MS = 3000
/** A client may handle a fault on another thread. The later inputs wait this many ms, so that they do not slip past that. */
const REACTION_MS = 100
/** Work that follows the last output gets this many ms, so that the next fault does not hit it, and the end does not miss it. */
const TRAILING_MS = 200

/** Whether each round lasts until its inputs are committed. */
export function needsCommits(service: Service, { commitMs }: { readonly commitMs: number }): boolean {
  const { expect, check } = service.test
  return expect === 'exactly-once' || check !== undefined || commitMs < QUICK_COMMIT_MS || hasLastingEffects(service)
}

/** Gives the service a moment to notice the last fault. */
export function awaitReaction({ clock }: Service): Promise<unknown> {
  return becomesTrue(REACTION_MS, () => false, clock.nowMs)
}

/** Unless `needsCommit`, it is enough that every output is there. @throws {Finding} */
export async function judgeRound(service: Service, needsCommit: boolean): Promise<void> {
  const { ledger } = service
  const { judge } = service.effects
  const later = await service.feed()
  const inputs = [...ledger.inputs]
  await awaitCommits(service, inputs, needsCommit)
  if (later.some(({ fate }) => fate === 'refused') && later.every(({ isAccepted }) => !isAccepted))
    throw await stuck(service, `accepted no request, but responded with ${service.feeder.requester.lastRefusal},`)
  await doubtRefusals(service, inputs)
  // The commit of the input says nothing about a repartition topic or a queue behind it, but a whole later batch does.
  const isBehind = (input: Input) =>
    judge.differencesOf(input).some(({ kind, place }) => kind === 'lost' || place.kind === 'table')
  // `drive` may feed further inputs, and any unbroken run of that length counts as such a batch.
  const hasCaughtUp = () =>
    longestRun(ledger.inputs.slice(inputs.length - later.length), (input) => !isBehind(input)) >= later.length
  await service.drive(() => (hasCaughtUp() ? 0 : inputs.filter(isBehind).length))
  await awaitTotals(service)
  await service.until(TRAILING_MS, () => hasEndedWithCommit(service, later))
  await awaitEffects(service, inputs)
  await judgeInputs(service, inputs)
  if (later.some(({ fate }) => fate === 'parked')) await awaitRecovery(service)
  await refuseFailedCheck(service)
  if (service.accepted.pending.size > 0) return judgeBeforeExcuse(service, inputs)
  for (const input of inputs) input.hasPassed = true
}

/** A backlog may take longer than `--patience` to pass a queue, so the wait goes on as long as further inputs get their effects. */
async function awaitEffects(service: Service, inputs: readonly Input[]): Promise<void> {
  const { effects, clock } = service
  const sinceMs = clock.nowMs()
  const countOpen = () => inputs.filter(effects.differs).length
  const hasAllEffects = () => !inputs.some(effects.differs) && effects.judge.hasExactTotals
  let openBefore: number
  do {
    openBefore = countOpen()
    await service.settle(sinceMs, 'changed', hasAllEffects)
  } while (!hasAllEffects() && !effects.isQuiet(sinceMs) && countOpen() < openBefore)
}

/** The most consecutive inputs for which the condition holds. */
function longestRun(inputs: readonly Input[], holds: (input: Input) => boolean): number {
  let longest = 0
  let current = 0
  for (const input of inputs) {
    current = holds(input) ? current + 1 : 0
    longest = Math.max(longest, current)
  }
  return longest
}

/** After accepted damage all inputs are excused, so no later round could find what else happens to them. */
async function judgeBeforeExcuse(service: Service, inputs: readonly Input[]): Promise<void> {
  await awaitCommits(service, [...service.ledger.inputs], true)
  await awaitTotals(service)
  await service.settle(0, 'all')
  refuse(service, service.effects.judge.conclude(inputs))
}

/** After the last round, everything must be committed, and no duplicate may follow late. @throws {Finding} */
export async function judgeEnd(service: Service): Promise<void> {
  const { ledger, test } = service
  await awaitCommits(service, [...ledger.inputs], true)
  await awaitTotals(service)
  if (test.expect === 'exactly-once' || hasLastingEffects(service)) await service.settle(0, 'all')
  else await service.until(TRAILING_MS, () => false)
  refuseDuplicates(service)
  refuse(service, service.effects.judge.conclude(ledger.inputs.filter(({ hasPassed }) => hasPassed)))
}

/** In a saga, the commit of an input says nothing about a later service. */
function hasEndedWithCommit({ programs, effects }: Service, inputs: readonly Input[]): boolean {
  return programs.length === 1 && programs[0]!.steps.endsWithCommit && inputs.every(effects.isCommitted)
}

/** Whether an input that is delivered again can do more than repeat a record. */
function hasLastingEffects({ effects }: Service): boolean {
  return effects.hasTables || effects.hasAny
}

/** A total has a share of every input, also of those that were fed during a wait. */
async function awaitTotals(service: Service): Promise<void> {
  const { test, ledger, effects } = service
  await service.until(test.patienceMs, () => effects.judge.hasExactTotals || ledger.inputs.every(effects.isCommitted))
}

/** Repeats the check until it passes. Its last attempt begins after `withinMs`. */
export async function failureOfCheck(service: Service, withinMs: number): Promise<CheckFailure | undefined> {
  const untilMs = service.clock.nowMs() + withinMs
  for (;;) {
    const isLast = service.clock.nowMs() >= untilMs
    service.feeder.writeFile()
    const failure = await service.check?.run()
    if (failure === undefined || isLast) return failure
    await service.until(Math.min(CHECK_EVERY_MS, withinMs), () => false)
  }
}

export async function stuck(
  { cluster, test, programs }: Service,
  what: string,
  who = 'the service',
  keys: readonly string[] = [],
): Promise<Finding> {
  const clause = `${who} ${what} within ${duration(test.patienceMs)} (--patience)`
  const refusals = programs.flatMap(({ activity }) => activity.refusals.sentences)
  const explanation = { damages: [{ kind: 'stuck', place: who }] } as const
  return new Finding('stuck', clause, { details: [...refusals, ...(await cluster.status())], keys, explanation })
}

async function awaitCommits(service: Service, inputs: readonly Input[], needsCommit: boolean): Promise<void> {
  const uncommitted = () => inputs.filter((input) => !service.effects.isCommitted(input))
  const remaining = (): number => {
    refuseDuplicates(service)
    const open = uncommitted()
    const missing = inputs.filter(service.effects.lacksOutput).length
    const isEnough = missing === 0 && !needsCommit && open.every(({ topic }) => topic !== undefined)
    return open.length === 0 || isEnough ? 0 : service.effects.workLeft(open) + missing
  }
  if (await service.drive(remaining)) return
  const verb =
    uncommitted()[0]?.topic === undefined ? 'accept' : service.effects.followsOutputs ? 'write the output of' : 'commit'
  const keys = uncommitted().map(({ name }) => name)
  throw await stuck(service, `did not ${verb} ${namesOf(uncommitted())}`, undefined, keys)
}

/** A refusal excuses a request only if none of it is done. The sender cannot repair the rest. */
async function doubtRefusals({ effects }: Service, inputs: readonly Input[]): Promise<void> {
  const refused = inputs.filter(({ fate, hasPassed }) => fate === 'refused' && !hasPassed)
  if (refused.length > 0) await effects.search('watched')
  for (const input of refused) {
    if (effects.judge.isExcused(input)) continue
    delete input.fate
    input.invalidFate = 'refused'
  }
}

/** A service that parks every input from now on loses none, but does not work either. */
async function awaitRecovery(service: Service): Promise<void> {
  const { ledger, effects } = service
  const first = ledger.inputs.length
  await service.feed()
  const traced = new Set(
    ledger.passes[0]!.filter((input) => effects.judge.effectsOf(input).length > 0).map(({ line }) => line),
  )
  const isFiltered = ({ line }: Input) => traced.size > 0 && !traced.has(line)
  const works = (input: Input) =>
    input.fate === undefined && effects.isCommitted(input) && !effects.differs(input) && !isFiltered(input)
  const isJudged = effects.judge.compared.length > 0
  if (isJudged && !(await service.drive(() => (ledger.inputs.slice(first).some(works) ? 0 : 1))))
    throw await stuck(service, 'wrote every input to its dead letters, and did not recover')
}

/** A record cannot be taken back, so waiting would change nothing. */
function refuseDuplicates(service: Service): void {
  const all = new Set(service.ledger.inputs.flatMap((input) => service.effects.judge.differencesOf(input)))
  refuse(
    service,
    [...all].filter(({ kind, place }) => kind === 'doubled' && place.kind === 'topic'),
  )
}

async function refuseFailedCheck(service: Service): Promise<void> {
  const { test, timeline, ledger } = service
  const failure = await failureOfCheck(service, test.settleMs)
  const damage = { kind: 'check', place: 'the check' } as const
  if (failure === undefined || service.accepted.take(damage)) return
  timeline.add('samsa', `runs the check on ${counted(ledger.inputs.length, 'input')}, and it fails`)
  const clause = `it still ${failure.how}, ${duration(test.settleMs)} after the last commit (--settle)`
  throw new Finding('check-failed', clause, {
    details: failure.lines,
    explanation: { damages: [damage], notes: failure.lines.slice(-CHECK_LINES_SHOWN) },
  })
}
