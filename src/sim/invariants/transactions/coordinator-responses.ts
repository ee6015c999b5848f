import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import { codesIf, codesOf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { BATCHED_SINCE, type Command, type CommandApi, commandsOf } from '../../model/transactions/commands.ts'
import {
  type Decision,
  decide,
  differingField,
  EPOCH_MAX,
  NEW_ID,
  needsNewId,
} from '../../model/transactions/specification.ts'
import {
  describeState,
  type ProducerIdentity,
  producerOf,
  type StoredState,
} from '../../model/transactions/stored-state.ts'
import type { Term, Version } from '../../model/transactions/term.ts'
import type { Finding } from '../findings.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode } from '../responses/codes.ts'
import { mayNotFit } from '../responses/log-queries.ts'
import { problemOf, termsFor, unavailabilityCodes } from './availability.ts'

/** Before these versions, PRODUCER_FENCED is called INVALID_PRODUCER_EPOCH (KIP-588). */
const FENCED_SINCE = { init: 4, add: 2, verify: 2, end: 2 } as const

/** A state that is not near this size fits in any batch. */
const SMALL_RECORD_BYTES = 300

interface Answer {
  readonly command: Command
  readonly code: number
  /** Absent if the version has no such fields. */
  readonly granted?: ProducerIdentity | undefined
  /** AddPartitionsToTxn has one answer for each partition. `isRefused`: one of them is reported as unknown. */
  readonly partition?: { readonly name: string; readonly isRefused: boolean }
}

type Response = FactOf<`${CommandApi}Response`>

/** Listens to the answers in the responses of all four APIs. */
function ofAnswers<State>(check: (state: State, fact: Response, model: Model, answer: Answer) => Outcome) {
  const on = (state: State, fact: Response, model: Model) =>
    checkEach(answersIn(model, fact), (answer) => check(state, fact, model, answer))
  return { InitProducerIdResponse: on, AddPartitionsToTxnResponse: on, AddOffsetsToTxnResponse: on, EndTxnResponse: on }
}

function answersIn(model: Model, { type, request, body }: Response): readonly Answer[] {
  return commandsOf(model, request).flatMap((command, at): readonly Answer[] => {
    const grants = command.kind === 'init' || (command.kind === 'end' && command.isVersion2)
    if (type !== 'AddPartitionsToTxnResponse' || !('partitions' in command))
      return [{ command, code: body.errorCode, granted: grants && 'producerId' in body ? body : undefined }]
    const topics =
      request.version < BATCHED_SINCE ? body.resultsByTopicV3AndBelow : body.resultsByTransaction[at]?.topicResults
    const codes = new Map<string, number>()
    for (const { name, resultsByPartition } of topics ?? [])
      for (const one of resultsByPartition) codes.set(`${name}-${one.partitionIndex}`, one.partitionErrorCode)
    const isRefused = [...codes.values()].includes(errorCode.UNKNOWN_TOPIC_OR_PARTITION)
    return command.partitions.map((name) => ({
      command: command.kind === 'add' ? command : { ...command, partitions: [name] },
      code: codes.get(name) ?? errorCode.UNKNOWN_SERVER_ERROR,
      partition: { name, isRefused },
    }))
  })
}

/** The state has the end of the receiver's image when each AddPartitionsToTxn was sent. */
export const coordinatorResponses = protocolRule('S12 responses agree with the transaction state', {
  statement:
    'The response to InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn or EndTxn is right for a state that the transactional id had while the request was pending. It reports success only for what is committed.',
  source: 'KIP-98; KIP-360; KIP-588; KIP-890',
  initial: () => new WeakMap<SeenRequest, number>(),
  AddPartitionsToTxnRequest: (ends, { node, request }, model) => void ends.set(request, model.node(node).imageEnd),
  ...ofAnswers<WeakMap<SeenRequest, number>>((ends, fact, model, answer) => {
    const node = model.node(fact.node)
    const { command, code, partition } = answer
    const what = `${fact.request.api.name} for "${command.transactionalId}"`
    if (partition !== undefined) {
      const [, topic = '', index] = /^(.*?)-(-?\d+)$/s.exec(partition.name) ?? []
      const states = model.metadataHistory.since(Math.min(ends.get(fact.request) ?? 0, node.imageEnd))
      const exists = states.map((state) => state.partition(state.topicId(topic), Number(index)) !== undefined)
      if (code === errorCode.UNKNOWN_TOPIC_OR_PARTITION && exists.includes(false)) return true
      const refusal = exists.includes(true) ? errorCode.OPERATION_NOT_ATTEMPTED : errorCode.UNKNOWN_TOPIC_OR_PARTITION
      if (partition.isRefused || !exists.includes(true)) return checkCode(`${what} and ${topic}`, code, [refusal])
    }
    const isInit = command.kind === 'init'
    const maxMs = node.setting('transaction.max.timeout.ms')
    const isHalfKnown = (command.producerId === -1) !== (command.producerEpoch === -1)
    const invalid = codesIf({
      INVALID_REQUEST: command.transactionalId === '' || (isInit && isHalfKnown),
      INVALID_TRANSACTION_TIMEOUT: command.kind === 'init' && (command.timeoutMs <= 0 || command.timeoutMs > maxMs),
    })
    return invalid.length > 0 ? checkCode(what, code, invalid) : checkAnswer(model, fact, answer)
  }),
})

function checkAnswer(model: Model, fact: OnWire, answer: Answer): Outcome {
  const { api, version, atUs } = fact.request
  const { command, granted } = answer
  const { transactionalId: id, kind } = command
  const fencedCode = version < FENCED_SINCE[kind] ? errorCode.INVALID_PRODUCER_EPOCH : errorCode.PRODUCER_FENCED
  const terms = termsFor(model, fact, id)
  if (unavailabilityCodes(terms, fact).includes(answer.code)) return true
  const node = model.node(fact.node)
  const levels = model.transactionCoordinators.levelsAt(node)
  const firstEpoch = node.setting('internal.transaction.first.epoch')
  let expected = 'it is not the coordinator'
  for (const term of terms.filter(({ loadedUs }) => loadedUs < Infinity)) {
    const versions = term.versionsSince(id, atUs)
    // A record was waiting to be committed.
    if (answer.code === errorCode.CONCURRENT_TRANSACTIONS && versions.length > 1) return true
    for (const [at, { candidates, record }] of versions.entries()) {
      const decisions = candidates.flatMap((state) => levels.map((level) => decide(state, command, level, firstEpoch)))
      for (const decision of decisions) {
        const code = decision.code === errorCode.PRODUCER_FENCED ? fencedCode : decision.code
        const problem =
          code === answer.code ? effectProblem(decision, versions.slice(at), answer) : `expected ${errorName(code)}`
        if (!problem || mayFail(term, decision, answer.code)) return true
        if (at === 0 || code === answer.code) expected = `${id} was ${describeState(record?.state)}; ${problem}`
      }
    }
  }
  const asked = `${api.name} v${version}${kind === 'end' ? ` (${command.isCommitted ? 'commit' : 'abort'})` : ''} of ${producerOf(command)}`
  const result = answer.code === errorCode.NONE && granted !== undefined ? producerOf(granted) : errorName(answer.code)
  return problemOf(model, id, `${node.name} responded to ${asked} with ${result}, but ${expected}`, kind)
}

/** `versions` begins with the one that the decision was made for. */
function effectProblem(decision: Decision, versions: readonly Version[], { code, granted }: Answer): Finding {
  const { next } = decision
  if (next === undefined && code !== errorCode.NONE) return undefined
  const { state, committedUs } = versions[next === undefined ? 0 : 1]?.record ?? {}
  if (state === undefined || (next !== undefined && differingField(next, state)))
    return `it has not stored ${describeState(next)}`
  if (committedUs === Infinity) return `the state ${state.status} is not committed`
  if (granted === undefined || decision.granted === undefined || code !== errorCode.NONE) return undefined
  const newId = state.nextProducerId >= 0 ? state.nextProducerId : state.producerId
  const { producerId, producerEpoch } = decision.granted
  const due = producerOf({ producerId: producerId === NEW_ID ? newId : producerId, producerEpoch })
  return producerOf(granted) === due ? undefined : `expected ${due}`
}

/** The broker may have no producer id yet, and a state may be too large for a batch. */
function mayFail({ replica }: Term, { next }: Decision, code: number): boolean {
  if (next === undefined) return false
  if (code !== errorCode.UNKNOWN_SERVER_ERROR)
    return code === errorCode.COORDINATOR_LOAD_IN_PROGRESS && needsNewId(next)
  return mayNotFit(replica, SMALL_RECORD_BYTES + 2 * next.partitions.join().length)
}

/** The errors which tell a producer that it has lost its transactional id. */
const fencingCodes = codesOf('PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH', 'INVALID_PRODUCER_ID_MAPPING')

/**
 * It does not use the responses of the specification, so it also holds where that and the broker share a mistake. S12 checks that
 * every stored change of the producer has a cause.
 */
export const fencedForACause = protocolRule<Map<number, string>>('S15 producers are fenced for a cause', {
  statement:
    'A coordinator does not fence the producer that has the latest id and epoch. A producer loses them only to a successor, a timeout, the expiry of its transactional id, or its own request for the next epoch.',
  source: 'KIP-98; KIP-588; KIP-890',
  // The producer id and epoch that EndTxn has last returned on each connection.
  initial: () => new Map(),
  ...ofAnswers<Map<number, string>>((grants, fact, model, { command, code, granted }) => {
    const { api, version, atUs, connection } = fact.request
    const id = command.transactionalId
    if (command.kind === 'end' && code === errorCode.NONE) grants.set(connection, granted ? producerOf(granted) : '')
    if (!fencingCodes.includes(code)) return undefined
    const versions = termsFor(model, fact, id).flatMap((term) => term.versionsSince(id, atUs))
    const isOwner = versions.map(({ record }) => ownerOf(record?.state) === producerOf(command))
    // A connection's requests are handled in order, so one that was sent behind EndTxn cannot have met an earlier state.
    const first = grants.get(connection) === producerOf(command) ? Math.max(0, isOwner.indexOf(true)) : 0
    if (versions.length === 0 || isOwner.includes(false, first)) return true
    const fenced = `${model.node(fact.node).name} responded to ${api.name} v${version} of ${producerOf(command)} with ${errorName(code)}`
    const was = `${id} was ${versions.at(-1)?.record?.state?.status}`
    return problemOf(model, id, `${fenced}, but it has no successor and has not timed out: ${was}`, 'producer')
  }),
})

/** The producer that may begin the next transaction. It receives a new id before the state has it as its own. */
function ownerOf(state: StoredState | undefined): string | undefined {
  if (state === undefined) return undefined
  if (state.nextProducerId >= 0) return producerOf({ producerId: state.nextProducerId, producerEpoch: 0 })
  return state.producerEpoch > EPOCH_MAX ? undefined : producerOf(state)
}
