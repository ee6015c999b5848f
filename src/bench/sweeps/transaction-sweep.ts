/** Measures how many transactions of each size a target commits per second. */

import type { BenchSession } from '../cluster/bench-session.ts'
import type { TransactionResult } from '../cluster/cluster-benchmark.ts'
import { basePoint } from '../cluster/sweep-points.ts'
import type { TransactionOutcome } from '../load/load-jobs.ts'
import type { Target } from '../targets/target.ts'
import { figureOf, generatorLoadOf, perSecond, type Sweep } from './sweep.ts'

/**
 * First commits one transaction on each target, which creates the coordinator's topic. A target that cannot do that is left
 * out without a failure: Apache Kafka's default settings do not allow transactions on a single broker.
 */
export async function transactionSweep(session: BenchSession): Promise<Sweep<TransactionResult>> {
  const { settings, prefix } = session
  const { shape, partitions } = basePoint(settings)
  const commit = (target: Target, label: string, job: { recordsEach: number; warmUpMs: number; measureMs: number }) =>
    session.withTopic(target, { partitions, acks: 'all' }, label, async (place) => {
      const rest = { idPrefix: prefix, recordBytes: shape.recordBytes, ...job }
      return (await session.run<TransactionOutcome>(target, { kind: 'transactions', ...place, ...rest })).outcome
    })
  const targets: Target[] = []
  for (const target of settings.transactionRecords.length === 0 ? [] : session.targets) {
    const failures = session.failures.length
    const first = await commit(target, 'first transaction', { recordsEach: 1, warmUpMs: 0, measureMs: 0 })
    if (first !== undefined) targets.push(target)
    for (const failure of session.failures.splice(failures))
      session.omissions.push(`Transactions were not measured on ${failure}.`)
  }
  const { warmUpMs, measureMs } = settings
  const sizes = settings.transactionRecords.map((recordsEach, index) => {
    const run = (target: Target) =>
      commit(target, `transactions of size ${recordsEach}`, { recordsEach, warmUpMs, measureMs })
    // The report quotes the smallest size, so only that gets extra rounds.
    return {
      recordsEach,
      run,
      measurement: session.measurement({ targets, run, figureOf: index === 0 ? rateOf : undefined }),
    }
  })
  const resultsOf = (target: Target) =>
    sizes.flatMap(({ recordsEach, measurement }): TransactionResult[] => {
      const runs = measurement.samplesOf(target)
      if (runs.length === 0) return []
      const figures = { transactions: figureOf(runs.map(rateOf)), ...generatorLoadOf(runs) }
      return [{ target: target.name, recordsEach, producers: partitions, ...figures }]
    })
  return {
    measurements: sizes.map(({ measurement }) => measurement),
    warmUps: sizes
      .slice(0, 1)
      .flatMap(({ run }) =>
        targets.map((target) => ({ target, run: () => run(target).then((ran) => ran && rateOf(ran)) })),
      ),
    results: () => targets.flatMap(resultsOf),
  }
}

function rateOf({ transactions, us }: TransactionOutcome): number {
  return perSecond(transactions, us)
}
