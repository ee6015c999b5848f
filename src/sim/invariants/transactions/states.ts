import { errorCode } from '../../../protocol/errors.ts'
import { TRANSACTION_STATUSES } from '../../../protocol/transaction-records.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import { without } from '../../model/metadata/node-lists.ts'
import type { Model } from '../../model/model.ts'
import { differingField } from '../../model/transactions/specification.ts'
import { describeState, isIdle, type StoredState } from '../../model/transactions/stored-state.ts'
import type { Term } from '../../model/transactions/term.ts'
import type { Finding } from '../findings.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode, checkEquals, firstViolation } from '../responses/codes.ts'
import { problemOf, termsFor, unavailabilityCodes } from './availability.ts'

type Written = FactOf<'TransactionStateWritten'>

export const stateChanges = protocolRule('S12 transaction states have a cause', {
  statement:
    'A coordinator stores a new state of a transactional id only if it follows from the last committed one: by a pending request, by completing a decided transaction, or because the transaction has timed out or the id has expired.',
  source: 'KIP-98; KIP-360; KIP-890; KAFKA-6119',
  TransactionStateWritten(_, fact, model) {
    const { term, record, before } = fact
    const { transactionalId: id, state } = record
    const problem =
      placeProblem(fact, model) || (state === undefined ? expiryProblem(fact, model) : causeProblem(fact, state, model))
    if (!problem) return true
    const change = `from ${describeState(before?.state)} to ${state === undefined ? 'deleted' : describeState(state)}`
    return problemOf(model, id, `${term.node.name} changes the transactional id ${id} ${change}, but ${problem}`)
  },
})

function placeProblem({ term, record, before }: Written, model: Model): Finding {
  const partition = model.transactionCoordinators.partitionOf(record.transactionalId)
  if (term.replica.name !== partition) return `it belongs to ${partition}`
  if (term.loadedUs === Infinity) return 'it has not loaded the partition'
  return before?.committedUs === Infinity ? 'the previous state is not committed' : undefined
}

function expiryProblem({ term: { node, ids }, before }: Written, { isExcused }: Model): Finding {
  if (before?.state === undefined || !isIdle(before.state)) return 'only an id without a transaction may expire'
  const idleMs = node.wallMs - before.state.updatedMs
  const expirationMs = node.setting('transactional.id.expiration.ms')
  if (idleMs >= expirationMs) return undefined
  // A check works in slices, and the clock may have jumped back since it began.
  const setUs = node.quietSinceUs(['clock'])
  if (isExcused('an id that expires early', setUs > 0 && !node.hasHadTime(setUs, 2 * ids.length * node.momentUs)))
    return undefined
  return `it was used ${idleMs} ms ago, and expires after ${expirationMs} ms`
}

function causeProblem({ term: { node }, possible, causes }: Written, state: StoredState, model: Model): Finding {
  const { updatedMs, startMs, timeoutMs, format } = state
  if (causes.length === 0) {
    const similar = possible.findLast(({ next }) => next.status === state.status)?.next
    if (similar === undefined) return 'no request asks for that'
    const field = differingField(similar, state)!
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

type Described = FactOf<'DescribeTransactionsResponse'>['body']['transactionStates'][number]
type Listing = FactOf<'ListTransactionsResponse'>

/** The patterns that mean the same in JavaScript and in RE2. Others are not checked. */
const PLAIN_PATTERN = /^([\w-]|\.\*?)*$/

export const describedTransactions = protocolRule('S31 described transactions', {
  statement:
    'DescribeTransactions and ListTransactions return committed states that the coordinator had while the request was pending, and omit no id that matches the filters.',
  source: 'KIP-664; KIP-994; KIP-1152',
  DescribeTransactionsResponse: (_, fact, model) =>
    checkEach(fact.request.body.transactionalIds, (id) => {
      const described = fact.body.transactionStates.find(({ transactionalId }) => transactionalId === id)
      const outcome =
        described === undefined ? `DescribeTransactions omits ${id}` : checkDescribed(model, fact, described)
      return typeof outcome === 'string' ? problemOf(model, id, outcome) : outcome
    }),
  ListTransactionsResponse(_, fact, model) {
    const { node, request, body } = fact
    const terms = model.transactionCoordinators.termsAt(node, request.atUs)
    const refusals = codesIf({
      COORDINATOR_LOAD_IN_PROGRESS: terms.some(({ readyUs }) => readyUs >= request.atUs),
      INVALID_REGULAR_EXPRESSION: !PLAIN_PATTERN.test(request.body.transactionalIdPattern ?? ''),
    })
    if (refusals.includes(body.errorCode)) return undefined
    const unknown = without([...new Set(request.body.stateFilters)], TRANSACTION_STATUSES)
    const listed = body.transactionStates.map((one) => one.transactionalId)
    const ids = new Set([...terms.flatMap((term) => term.ids), ...listed])
    return firstViolation(
      checkCode('ListTransactions', body.errorCode, []),
      checkEquals('ListTransactions, as unknown states,', body.unknownStateFilters, [unknown]),
      checkEach(ids, (id) => checkListed(model, fact, id)),
    )
  },
})

/** The committed states of an id since the request was sent. */
function statesOf(terms: readonly Term[], id: string, sinceUs: number): readonly (StoredState | undefined)[] {
  const versions = terms.flatMap((term) => (term.loadedUs < Infinity ? term.versionsSince(id, sinceUs) : []))
  return versions.filter(({ record }) => record?.committedUs !== Infinity).map(({ record }) => record?.state)
}

function checkDescribed(model: Model, fact: FactOf<'DescribeTransactionsResponse'>, described: Described): Outcome {
  const { transactionalId: id, errorCode: code, topics } = described
  const what = `DescribeTransactions for ${id}`
  if (id === '') return checkCode(what, code, [errorCode.INVALID_REQUEST])
  const terms = termsFor(model, fact, id)
  const states = statesOf(terms, id, fact.request.atUs)
  const missing = codesIf({ TRANSACTIONAL_ID_NOT_FOUND: states.includes(undefined) })
  const refusals = [...unavailabilityCodes(terms, fact), ...missing]
  const stored = states.filter((state) => state !== undefined)
  if (code !== errorCode.NONE || stored.length === 0) {
    return refusals.includes(code) || checkCode(what, code, stored.length > 0 ? [] : refusals)
  }
  const { transactionState, producerId, producerEpoch, transactionTimeoutMs, transactionStartTimeMs } = described
  const names = topics.flatMap(({ topic, partitions }) => partitions.map((index) => `${topic}-${index}`)).sort()
  return checkEquals(
    what,
    [transactionState, producerId, producerEpoch, transactionTimeoutMs, transactionStartTimeMs, names],
    stored.map((one) => [one.status, one.producerId, one.producerEpoch, one.timeoutMs, one.startMs, one.partitions]),
  )
}

function checkListed(model: Model, fact: Listing, id: string): Outcome {
  const { request, body } = fact
  const terms = termsFor(model, fact, id)
  const isCoordinator = !unavailabilityCodes(terms, fact).includes(errorCode.NOT_COORDINATOR)
  const alternatives = statesOf(terms, id, request.atUs).flatMap((state) =>
    state ? mayMatch(model, fact, id, state).map((shown) => (shown ? [[state.producerId, state.status]] : [])) : [[]],
  )
  const listed = body.transactionStates.filter(({ transactionalId }) => transactionalId === id)
  const actual = listed.map(({ producerId, transactionState }) => [producerId, transactionState])
  if (!isCoordinator) alternatives.unshift([])
  const outcome = checkEquals(`ListTransactions, for ${id},`, actual, alternatives)
  return typeof outcome === 'string' ? problemOf(model, id, outcome) : outcome
}

/** Whether a state matches the filters. Returns both answers if that depends on the exact time or on RE2. */
function mayMatch(model: Model, { node: nodeId, request }: Listing, id: string, state: StoredState): boolean[] {
  const { stateFilters, producerIdFilters, durationFilter, transactionalIdPattern } = request.body
  const node = model.node(nodeId)
  const pattern = transactionalIdPattern ?? ''
  const durationMs = Number(durationFilter)
  if (stateFilters.length > 0 && !stateFilters.includes(state.status)) return [false]
  if (producerIdFilters.length > 0 && !producerIdFilters.includes(state.producerId)) return [false]
  if (!PLAIN_PATTERN.test(pattern)) return [false, true]
  if (pattern !== '' && !new RegExp(`^${pattern}$`).test(id)) return [false]
  if (durationMs < 0) return [true]
  if (node.quietSinceUs(['clock']) >= request.atUs) return [false, true]
  const ageMs = node.wallMs - state.startMs
  return [ageMs - (2 * (model.nowUs - request.atUs)) / 1000 - 1 > durationMs, ageMs > durationMs]
}
