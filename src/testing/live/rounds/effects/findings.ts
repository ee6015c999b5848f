/** Turns the judge's differences into the finding of a round, with advice from what the service was seen to do. */

import { abridged } from '../../../../render/figures.ts'
import { damageOf, damagesOf } from '../../../../verdicts/findings/damage.ts'
import type { Difference } from '../../../../verdicts/judge/difference.ts'
import { nounOf } from '../../../../verdicts/outcome/outcome.ts'
import { adviceFor, describeDifferences, findings, inShort } from '../../../../verdicts/report/verdict-words.ts'
import type { Input } from '../ledger.ts'
import { asFlag } from '../report/result-text.ts'
import type { Service } from '../service.ts'
import { Finding } from '../service-test.ts'

const verdicts = {
  lost: 'lost',
  changed: 'wrong-value',
  doubled: 'duplicated',
  added: 'duplicated',
  reordered: 'reordered',
} as const

/** The worst difference comes first. @throws {Finding} if there is any that is not accepted */
export function refuse(service: Service, all: readonly Difference[]): void {
  const differences = all.filter((each) => !service.accepted.take(damageOf(each)))
  const [worst] = differences
  if (worst === undefined) return
  const { kind, place } = worst
  const alike = differences.filter((each) => each.kind === kind && each.place.kind === place.kind)
  const keys = [...new Set(alike.flatMap(({ inputs }) => inputs))]
  const names = abridged([...new Set(alike.map((each) => each.place.name))], 3)
  const input = service.ledger.inputs.find(({ name }) => name === keys[0])
  service.timeline.add('samsa', `finds in ${place.name} that ${inShort(worst)}`)
  throw new Finding(verdicts[kind], inShort(worst) + (keys.length > 1 ? `; ${keys.length} inputs are affected` : ''), {
    heading: findings[kind].heading,
    place: `${kind === 'changed' ? '' : `${nounOf(place)}s `}in ${names}`,
    details: [
      `Observed: ${describeDifferences(differences)}.`,
      ...causesOf(service, worst, input),
      ...[adviceFor(worst, differences, asFlag) ?? []].flat().map((advice) => `Or, ${advice}`),
    ],
    keys,
    explanation: { damages: damagesOf(differences) },
  })
}

function causesOf(service: Service, { kind, place }: Difference, input: Input | undefined): readonly string[] {
  if (kind === 'reordered') return ['A retry or a parallel worker must not overtake earlier work on the same key.']
  if (kind === 'added') return ['Without faults, such an input leaves nothing like it there.']
  if (kind === 'doubled') return [doublingAdvice(service, place, input)]
  if (input?.invalidFate === 'parked')
    return [
      `${input.name} is in the dead letters, but the fault was only a kill. So the service cannot finish what it had half done.`,
    ]
  if (input?.invalidFate === 'refused')
    return [
      `The service keeps refusing ${input.name}, but has done a part of it. It must do all of a request, or nothing.`,
    ]
  if (input === undefined)
    return ['Without faults, each pass through the sample adds the same. Each input must count exactly once.']
  if (kind === 'changed') return ['Without faults, all inputs from its line of the sample agree in that field.']
  const hasAcks = (acks: number) =>
    place.kind === 'topic' && service.programs.some(({ activity }) => activity.acks.has(acks))
  return [
    lossAdvice(service, place, input),
    ...(hasAcks(0) ? ['The service writes with acks=0, so nothing is ever acknowledged.'] : []),
    ...(hasAcks(1) ? ['The service writes with acks=1, so a failover can lose acknowledged records.'] : []),
  ]
}

function lossAdvice({ programs, effects }: Service, place: Difference['place'], input: Input): string {
  if (place.kind === 'table' && effects.rows.hadMore(input, place.name))
    return 'The rows were stored, and then deleted. Look at what the service removes, for example when it starts.'
  if (place.kind === 'topic' && effects.judge.effectsOf(input).some((each) => each.place.kind === 'table'))
    return 'Its rows are stored. The work may be marked as done, or leave an outbox, only after its outputs are acknowledged.'
  if (input.topic === undefined)
    return 'A request may be accepted only when its effects are stored, for example in an outbox.'
  if (effects.followsOutputs)
    return 'Without committed offsets, a restart skips records. Give the consumer a group.id, and commit after the work.'
  return programs.some(({ activity }) => activity.shareGroups.size > 0)
    ? 'A record may be accepted only after its outputs are acknowledged. By default, the next poll accepts it.'
    : 'An offset may be committed only after the outputs of its records are acknowledged.'
}

function doublingAdvice({ programs }: Service, { kind }: Difference['place'], input: Input | undefined): string {
  const has = (api: string) => programs.some(({ activity }) => activity.apis.has(api))
  if (kind === 'table') return 'An input can arrive twice, so its rows need a unique key.'
  if (kind === 'host') return 'An input can arrive twice, so its request needs the same Idempotency-Key each time.'
  if (has('TxnOffsetCommit') || input?.topic === undefined)
    return 'An input that arrives twice must write its output once.'
  return has('ShareFetch')
    ? 'A share group delivers at least once, because its acknowledgements cannot be part of a transaction.'
    : 'The service does not commit its offsets in the transaction of its outputs.'
}
