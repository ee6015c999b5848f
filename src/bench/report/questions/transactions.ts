/** How many transactions are committed per second, and how many records they carry. */

import { counted } from '../../../render/figures.ts'
import type { ClusterBenchmark, TransactionResult } from '../../cluster/cluster-benchmark.ts'
import { isGeneratorLimit, ratioOf, scaled } from '../results.ts'
import { ratioText, rough, withInterval } from '../units.ts'
import { byTarget, pointOf, type Question } from './question.ts'

export function transactionQuestion(benchmark: ClusterBenchmark): Question | undefined {
  const {
    transactions = [],
    targets: [first, second],
  } = benchmark
  const own = transactions.filter(({ target }) => target === first)
  const smallest = own[0]
  const largest = own.at(-1)
  if (smallest === undefined || largest === undefined) return undefined
  const theirs = transactions.find(
    ({ target, recordsEach }) => target === second && recordsEach === smallest.recordsEach,
  )
  const ratio = ratioOf(smallest.transactions, theirs?.transactions)
  const compared = ratio === undefined ? '' : `, ${withInterval(ratio, ratioText)} times as many as ${second}`
  const gain =
    scaled(largest.transactions, largest.recordsEach).median /
    scaled(smallest.transactions, smallest.recordsEach).median
  const larger =
    largest === smallest
      ? ''
      : `; transactions of ${counted(largest.recordsEach, 'record')} carry ${rough(gain)} times as much`
  const panelOf = (yLabel: string, factorOf: (result: TransactionResult) => number) => ({
    yLabel,
    xLabel: 'records per transaction',
    places: own.map(({ recordsEach }) => String(recordsEach)),
    series: byTarget(benchmark, transactions, (each) =>
      pointOf(
        String(each.recordsEach),
        scaled(each.transactions, factorOf(each)),
        isGeneratorLimit(each.generatorBusy),
      ),
    ),
  })
  const commits = `${rough(scaled(smallest.transactions).median)} transactions of ${counted(smallest.recordsEach, 'record')}`
  return {
    title: 'What do transactions cost?',
    answer: `${first} commits ${commits} per second${compared}${larger}.`,
    panels: [
      panelOf('transactions per second', () => 1),
      { ...panelOf('records per second', ({ recordsEach }) => recordsEach), isLogarithmic: true },
    ],
    note: `${counted(smallest.producers, 'producer')} of samsa’s client, each with one partition and one transaction at a time. A transaction may have to wait until the markers of the last are written. Apache Kafka checks that every 20 ms by default, which limits this rate but not its capacity with more producers.`,
    size: 'half',
  }
}
