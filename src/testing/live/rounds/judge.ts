/**
 * Judges a service after the faults of a round have ended. Only the outcome counts: a service with an outbox rightly commits before
 * it writes. So an output is lost only if later inputs have been written and committed, and `--settle` has passed.
 */

import { counted, duration } from '../../../render/figures.ts'
import { groupBy } from '../../../world/maps.ts'
import type { OwnExit } from './activity.ts'
import type { CheckFailure } from './edges/check-command.ts'
import { type Input, namesOf } from './ledger.ts'
import type { Service } from './service.ts'
import { Finding } from './service-test.ts'

const CHECK_EVERY_MS = 500

/** Unless `needsCommit`, it is enough that every output is there. @throws {Finding} */
export async function judgeRound(service: Service, needsCommit: boolean): Promise<void> {
  const { ledger, clock } = service
  const { differs } = service.effects
  const later = await service.feed()
  const inputs = [...ledger.inputs]
  await awaitCommits(service, inputs, needsCommit)
  if (later.some(({ fate }) => fate === 'refused') && later.every(({ isAccepted }) => !isAccepted))
    throw await stuck(service, `accepted no request, but responded with ${service.feeder.requester.lastRefusal},`)
  await doubtRefusals(service, inputs)
  // The commit of the input says nothing about a repartition topic or a queue behind it, but a whole later batch does.
  const hasCaughtUp = () => {
    const recent = ledger.inputs.slice(inputs.length - later.length).map((input) => (differs(input) ? '-' : '+'))
    return recent.join('').includes('+'.repeat(later.length))
  }
  await service.drive(() => (hasCaughtUp() ? 0 : inputs.filter(differs).length))
  await service.settle(clock.nowMs(), 'changed', () => !inputs.some(differs))
  refuseLoss(service, inputs.filter(ledger.lacksOutput))
  refuseOtherRows(service, inputs)
  refuseDuplicates(service)
  if (later.some(({ fate }) => fate === 'parked')) await awaitRecovery(service)
  await refuseFailedCheck(service)
  for (const input of inputs) input.hasPassed = true
}

/** After the last round, everything must be committed, and no duplicate may follow late. @throws {Finding} */
export async function judgeEnd(service: Service): Promise<void> {
  const { ledger, test } = service
  await awaitCommits(service, [...ledger.inputs], true)
  if (test.expect === 'exactly-once' || service.effects.hasTables) await service.settle(0, 'all')
  refuseDuplicates(service)
  refuseOtherRows(
    service,
    ledger.inputs.filter(({ hasPassed }) => hasPassed),
  )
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
  return new Finding('stuck', clause, { details: [...refusals, ...(await cluster.status())], keys })
}

/** Such as `the service exited with code 3 by itself in the round failover`. `label` names the program. */
export function exitClause({ process, how }: Omit<OwnExit, 'atMs'>, round: string, label: string): string {
  const second = label === 'the service' ? 'a second instance' : `a second instance of ${label}`
  return `${process === 1 ? label : second} ${how} by itself in the round ${round}`
}

export function crashed(exit: Omit<OwnExit, 'atMs'>, round: string, label: string): Finding {
  const details = [
    ...(exit.process === 1
      ? []
      : ['If it cannot run beside the first, derive ports and directories from SAMSA_INSTANCE.']),
    'If the service is meant to exit on errors and to be restarted, add --may-exit.',
  ]
  return new Finding('crashed', exitClause(exit, round, label), { details })
}

async function awaitCommits(service: Service, inputs: readonly Input[], needsCommit: boolean): Promise<void> {
  const uncommitted = () => inputs.filter((input) => !service.effects.isCommitted(input))
  const remaining = (): number => {
    refuseDuplicates(service)
    const open = uncommitted()
    const missing = inputs.filter(service.ledger.lacksOutput).length
    const isEnough = missing === 0 && !needsCommit && open.every(({ topic }) => topic !== undefined)
    return open.length === 0 || isEnough ? 0 : open.length + missing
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
    if (input.outputs === 0 && !effects.rows.hasUsualRows(input)) continue
    delete input.fate
    input.invalidFate = 'refused'
  }
}

/** A service that parks every input from now on loses none, but does not work either. */
async function awaitRecovery(service: Service): Promise<void> {
  const { ledger, effects } = service
  const first = ledger.inputs.length
  await service.feed()
  const works = (input: Input) => input.fate === undefined && (input.outputs > 0 || effects.rows.has(input))
  const isJudged = service.test.outputs.length > 0 || service.effects.hasTables
  if (isJudged && !(await service.drive(() => (ledger.inputs.slice(first).some(works) ? 0 : 1))))
    throw await stuck(service, 'wrote every input to its dead letters, and did not recover')
}

function refuseLoss(service: Service, lost: readonly Input[]): void {
  if (lost.length === 0) return
  const activities = service.programs.map(({ activity }) => activity)
  const hasAcks = (acks: number) => activities.some((activity) => activity.acks.has(acks))
  service.timeline.add('samsa', `still finds no output of ${namesOf(lost)}, although later inputs are done`)
  throw miscount(service, 'lost', lost, [
    lossAdvice(service, lost[0]!),
    ...(hasAcks(0) ? ['The service writes with acks=0, so nothing is ever acknowledged.'] : []),
    ...(hasAcks(1) ? ['The service writes with acks=1, so a failover can lose acknowledged records.'] : []),
  ])
}

function invalidFateAdvice({ name, invalidFate }: Input): string | undefined {
  if (invalidFate === undefined) return undefined
  return invalidFate === 'parked'
    ? `${name} is in the dead letters, but the fault was only a kill. So the service cannot finish what it had half done.`
    : `The service keeps refusing ${name}, but has done a part of it. It must do all of a request, or nothing.`
}

function lossAdvice({ programs, effects, ledger }: Service, input: Input): string {
  const { topic } = input
  const ofFate = invalidFateAdvice(input)
  if (ofFate !== undefined) return ofFate
  if (effects.rows.has(input) && ledger.lacksOutput(input))
    return 'Its rows are stored. The work may be marked as done, or leave an outbox, only after its outputs are acknowledged.'
  if (topic === undefined)
    return 'A request may be accepted only when its effects are stored, for example in an outbox.'
  if (effects.followsOutputs)
    return 'Without committed offsets, a restart skips records. Give the consumer a group.id, and commit after the work.'
  return programs.some(({ activity }) => activity.shareGroups.size > 0)
    ? 'A record may be accepted only after its outputs are acknowledged. By default, the next poll accepts it.'
    : 'An offset may be committed only after the outputs of its records are acknowledged.'
}

function refuseDuplicates(service: Service): void {
  const { test, ledger, programs } = service
  const repeated = test.expect === 'exactly-once' ? ledger.inputs.filter(ledger.isRepeated) : []
  if (repeated.length === 0) return
  const has = (api: string) => programs.some(({ activity }) => activity.apis.has(api))
  const advice = has('ShareFetch')
    ? 'A share group delivers at least once, because its acknowledgements cannot be part of a transaction.'
    : 'The service does not commit its offsets in the transaction of its outputs.'
  throw miscount(
    service,
    'duplicated',
    repeated,
    has('TxnOffsetCommit') || repeated[0]!.topic === undefined ? [] : [advice],
  )
}

function refuseOtherRows(service: Service, inputs: readonly Input[]): void {
  const all = inputs.flatMap((input) =>
    service.effects.rows.differencesOf(input).map((difference) => ({ input, ...difference })),
  )
  const worst = all.find(({ verdict }) => verdict === 'lost') ?? all[0]
  if (worst === undefined) return
  const { verdict, table, text, entry, cause, input } = worst
  const alike = [...new Set(all.filter((other) => other.verdict === verdict).map((other) => other.input))]
  const others = [...groupBy(all, (other) => other.table)].flatMap(([name, [first]]) =>
    name === table ? [] : `In ${name}, ${first!.text}.`,
  )
  const place = `${verdict === 'wrong-value' ? '' : 'rows '}in ${table}`
  const advice = {
    lost:
      cause === 'deleted'
        ? 'The rows were stored, and then deleted. Look at what the service removes, for example when it starts.'
        : lossAdvice(service, input),
    duplicated:
      cause === 'unexpected'
        ? 'Without faults, no row of such an input stays in that table.'
        : 'An input can arrive twice, so its rows need a unique key.',
    'wrong-value':
      invalidFateAdvice(input) ?? 'Without faults, all inputs from its line of the sample agree in that column.',
  }
  service.timeline.add('samsa', `finds in ${table} that ${text}`)
  const details = [...others, advice[verdict], `If that does not matter, add: --ignore ${entry}`]
  throw new Finding(verdict, text + moreOf(alike), { place, details, keys: alike.map(({ name }) => name) })
}

function miscount(
  { test, ledger }: Service,
  verdict: 'lost' | 'duplicated',
  inputs: readonly Input[],
  details: readonly string[],
): Finding {
  const topics = test.outputs.filter((topic) =>
    inputs.some((input) => Math.sign(ledger.surplusIn(input, topic)) === (verdict === 'lost' ? -1 : 1)),
  )
  const place = `records in ${(topics.length > 0 ? topics : test.outputs).join(', ')}`
  const keys = inputs.map(({ name }) => name)
  return new Finding(verdict, ledger.describe(inputs[0]!) + moreOf(inputs), { place, details, keys })
}

function moreOf({ length }: readonly Input[]): string {
  return length === 1 ? '' : `; ${length} inputs are affected`
}

async function refuseFailedCheck(service: Service): Promise<void> {
  const { test, timeline, ledger } = service
  const failure = await failureOfCheck(service, test.settleMs)
  if (failure === undefined) return
  timeline.add('samsa', `runs the check on ${counted(ledger.inputs.length, 'input')}, and it fails`)
  const clause = `it still ${failure.how}, ${duration(test.settleMs)} after the last commit (--settle)`
  throw new Finding('check-failed', clause, { details: failure.lines })
}
