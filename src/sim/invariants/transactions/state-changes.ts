import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { differenceOf } from '../../model/transactions/specification.ts'
import { describeState, isIdle, type StoredState } from '../../model/transactions/stored-state.ts'
import { protocolRule } from '../invariant.ts'
import { problemOf } from './problem.ts'

type Written = FactOf<'TransactionStateWritten'>

export const stateChanges = protocolRule('S12 transaction states have a cause', {
  statement:
    'A coordinator stores a new state of a transactional id only if it follows from the last committed one: by a pending request, by completing a decided transaction, or because the transaction has timed out or the id has expired.',
  source: 'KIP-98; KIP-360; KIP-890; KAFKA-6119',
  on: {
    TransactionStateWritten(_, fact, model) {
      const { term, record, before } = fact
      const { transactionalId: id, state } = record
      const problem =
        placeProblem(fact, model) ?? (state === undefined ? expiryProblem(fact) : causeProblem(fact, state, model))
      if (problem === undefined) return true
      const change = `from ${describeState(before?.state)} to ${state === undefined ? 'deleted' : describeState(state)}`
      return problemOf(model, id, `${term.node.name} changes the transactional id ${id} ${change}, but ${problem}`)
    },
  },
})

function placeProblem({ term, record, before }: Written, model: Model): string | undefined {
  const partition = model.transactionCoordinators.partitionOf(record.transactionalId)
  if (term.replica.name !== partition) return `it belongs to ${partition}`
  if (term.loadedUs === Infinity) return 'it has not loaded the partition'
  return before?.committedUs === Infinity ? 'the previous state is not committed' : undefined
}

function expiryProblem({ term: { node }, before }: Written): string | undefined {
  if (before?.state === undefined || !isIdle(before.state)) return 'only an id without a transaction may expire'
  // A check works in slices, and the clock may have jumped back since it began.
  if (node.quietSinceUs(['clock']) > 0) return undefined
  const [idleMs, expirationMs] = [node.wallMs - before.state.updatedMs, node.setting('transactional.id.expiration.ms')]
  return idleMs >= expirationMs ? undefined : `it was used ${idleMs} ms ago, and expires after ${expirationMs} ms`
}

function causeProblem(
  { term: { node }, possible, causes }: Written,
  state: StoredState,
  model: Model,
): string | undefined {
  const { updatedMs, startMs, timeoutMs, format } = state
  if (causes.length === 0) {
    const similar = possible.findLast(({ next }) => next.status === state.status)?.next
    if (similar === undefined) return 'no request asks for that'
    const field = differenceOf(similar, state)!
    return `its ${field} is ${JSON.stringify(state[field])} instead of ${JSON.stringify(similar[field])}`
  }
  if (causes.every(({ cause }) => cause === 'timeout') && node.wallMs - startMs <= timeoutMs) {
    return `no request asks for that, and only ${node.wallMs - startMs} ms of its timeout of ${timeoutMs} ms have passed`
  }
  if (updatedMs < node.options.wallAtEventMs() || updatedMs > node.wallMs) {
    return `it stores the time ${updatedMs} when its clock shows ${node.wallMs}`
  }
  const levels = model.transactionCoordinators.levelsAt(node)
  const isFormatRight =
    format === 0 ? levels.includes(0) : state.transactionVersion > 0 || levels.some((level) => level > 0)
  return isFormatRight ? undefined : `the record has version ${format} at transaction.version ${levels.at(-1)}`
}
