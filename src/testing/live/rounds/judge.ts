/**
 * Judges a service after the faults of a round have ended. Only the outcome counts: a service with an outbox rightly commits before
 * it writes. So an output is lost only if later inputs have been written and committed, and `--settle` has passed.
 */

import { counted, duration } from '../../../render/figures.ts'
import type { OwnExit } from './activity.ts'
import type { CheckFailure } from './check-command.ts'
import type { Input } from './ledger.ts'
import { namesOf, type Service } from './service.ts'
import { Finding } from './service-test.ts'

const CHECK_EVERY_MS = 500

/** Unless `needsCommit`, it is enough that every output is there. @throws {Finding} */
export async function judgeRound(service: Service, needsCommit: boolean): Promise<void> {
  const { ledger, clock } = service
  const later = await service.feed()
  const inputs = [...ledger.inputs]
  await awaitCommits(service, inputs, needsCommit)
  // The commit of the input says nothing about a repartition topic or a queue behind it.
  await service.drive(() => (later.some(ledger.lacksOutput) ? inputs.filter(ledger.lacksOutput).length : 0))
  await service.settle(clock.nowMs(), () => !inputs.some(ledger.lacksOutput))
  refuseLoss(service, inputs.filter(ledger.lacksOutput))
  refuseDuplicates(service)
  await refuseFailedCheck(service)
}

/** After the last round, everything must be committed, and no duplicate may follow late. @throws {Finding} */
export async function judgeEnd(service: Service): Promise<void> {
  await awaitCommits(service, [...service.ledger.inputs], true)
  if (service.test.expect === 'exactly-once') await service.settle(0)
  refuseDuplicates(service)
}

/** Repeats the check until it passes. Its last attempt begins after `withinMs`. */
export async function failureOfCheck(service: Service, withinMs: number): Promise<CheckFailure | undefined> {
  const untilMs = service.clock.nowMs() + withinMs
  for (;;) {
    const isLast = service.clock.nowMs() >= untilMs
    const failure = await service.check?.run()
    if (failure === undefined || isLast) return failure
    await service.until(Math.min(CHECK_EVERY_MS, withinMs), () => false)
  }
}

export async function stuck({ cluster, test, activity }: Service, what: string): Promise<Finding> {
  const headline = `STUCK: the service ${what} within ${duration(test.patienceMs)} (--patience).`
  return new Finding('stuck', headline, [...activity.refusals.sentences, ...(await cluster.status())])
}

/** Such as `the service exited with code 3 by itself in the round failover`. */
export function exitClause({ process, how }: Omit<OwnExit, 'atMs'>, round: string): string {
  return `${process === 1 ? 'the service' : 'a second instance'} ${how} by itself in the round ${round}`
}

export function crashed(exit: Omit<OwnExit, 'atMs'>, round: string): Finding {
  return new Finding('crashed', `CRASHED: ${exitClause(exit, round)}.`, [
    ...(exit.process === 1
      ? []
      : ['If it cannot run beside the first, derive ports and directories from SAMSA_INSTANCE.']),
    'If the service is meant to exit on errors and to be restarted, add --may-exit.',
  ])
}

async function awaitCommits(service: Service, inputs: readonly Input[], needsCommit: boolean): Promise<void> {
  const uncommitted = () => inputs.filter((input) => !service.isCommitted(input))
  const remaining = (): number => {
    refuseDuplicates(service)
    const open = uncommitted().length
    const missing = inputs.filter(service.ledger.lacksOutput).length
    return open === 0 || (missing === 0 && !needsCommit) ? 0 : open + missing
  }
  if (!(await service.drive(remaining))) throw await stuck(service, `did not commit ${namesOf(uncommitted())}`)
}

function refuseLoss(service: Service, lost: readonly Input[]): void {
  if (lost.length === 0) return
  const { acks, commitApi } = service.activity
  service.timeline.add('samsa', `still finds no output of ${namesOf(lost)}, although later inputs are committed`)
  throw miscount(service, 'lost', lost, [
    commitApi === 'ShareAcknowledge'
      ? 'A record may be accepted only after its outputs are acknowledged. By default, the next poll accepts it.'
      : 'An offset may be committed only after the outputs of its records are acknowledged.',
    ...(acks.has(0) ? ['The service writes with acks=0, so nothing is ever acknowledged.'] : []),
    ...(acks.has(1) ? ['The service writes with acks=1, so a failover can lose acknowledged records.'] : []),
  ])
}

function refuseDuplicates(service: Service): void {
  const { test, ledger, activity } = service
  const repeated = test.expect === 'exactly-once' ? ledger.inputs.filter(ledger.isRepeated) : []
  if (repeated.length === 0) return
  const advice =
    activity.commitApi === 'ShareAcknowledge'
      ? 'A share group delivers at least once, because its acknowledgements cannot be part of a transaction.'
      : 'The service does not commit its offsets in the transaction of its outputs.'
  throw miscount(service, 'duplicated', repeated, activity.commitApi === 'EndTxn' ? [] : [advice])
}

function miscount(
  { test, ledger }: Service,
  verdict: 'lost' | 'duplicated',
  inputs: readonly Input[],
  details: readonly string[],
): Finding {
  const more = inputs.length === 1 ? '' : `; ${inputs.length} inputs are affected`
  const headline = `${verdict.toUpperCase()} records in ${test.outputs.join(', ')}: ${ledger.describe(inputs[0]!)}${more}.`
  return new Finding(
    verdict,
    headline,
    details,
    inputs.map(({ name }) => name),
  )
}

async function refuseFailedCheck(service: Service): Promise<void> {
  const { test, timeline, ledger } = service
  const failure = await failureOfCheck(service, test.settleMs)
  if (failure === undefined) return
  timeline.add('samsa', `runs the check on ${counted(ledger.inputs.length, 'input')}, and it fails`)
  const headline = `CHECK FAILED: it still ${failure.how}, ${duration(test.settleMs)} after the last commit (--settle).`
  throw new Finding('check-failed', headline, failure.lines)
}
