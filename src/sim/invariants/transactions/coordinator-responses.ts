import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import { codesIf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import {
  type AddCommand,
  addCommands,
  addOffsetsCommand,
  BATCHED_SINCE,
  type Command,
  endCommand,
  initCommand,
} from '../../model/transactions/commands.ts'
import { type Decision, decide, differenceOf, NEW_ID } from '../../model/transactions/specification.ts'
import { describeState, type ProducerIdentity, producerOf } from '../../model/transactions/stored-state.ts'
import type { Term, Version } from '../../model/transactions/term.ts'
import { checkEach, type Outcome, protocolRule } from '../invariant.ts'
import { checkCode } from '../responses/codes.ts'
import { termsFor, unavailabilityCodes } from './availability.ts'
import { problemOf } from './problem.ts'

/** Before these versions, PRODUCER_FENCED is called INVALID_PRODUCER_EPOCH (KIP-588). */
const FENCED_SINCE = { init: 4, add: 2, verify: 2, end: 2 } as const

/** A state that is not near this size fits in any batch. */
const SMALL_RECORD_BYTES = 300

interface Answer {
  readonly command: Command
  readonly code: number
  /** Absent if the version has no such fields. */
  readonly granted?: ProducerIdentity
}

/** The state has the end of the receiver's image when each AddPartitionsToTxn was sent. */
export const coordinatorResponses = protocolRule('S12 responses agree with the transaction state', {
  statement:
    'The response to InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn or EndTxn is right for a state that the transactional id had while the request was pending. It reports success only for what is committed.',
  source: 'KIP-98; KIP-360; KIP-588; KIP-890',
  initial: () => new WeakMap<SeenRequest, number>(),
  on: {
    InitProducerIdResponse(_, fact, model) {
      const [command, { body }] = [initCommand(fact.request.body), fact]
      if (command === undefined) return undefined
      const { transactionalId, producerId, producerEpoch, timeoutMs } = command
      const invalid = codesIf({
        INVALID_REQUEST: transactionalId === '' || (producerId === -1) !== (producerEpoch === -1),
        INVALID_TRANSACTION_TIMEOUT:
          timeoutMs <= 0 || timeoutMs > model.node(fact.node).setting('transaction.max.timeout.ms'),
      })
      if (invalid.length > 0) return checkCode(`InitProducerId for ${transactionalId}`, body.errorCode, invalid)
      return checkAnswer(model, fact, { command, code: body.errorCode, granted: body })
    },
    AddOffsetsToTxnResponse: (_, fact, model) =>
      checkAnswer(model, fact, {
        command: addOffsetsCommand(model, fact.node, fact.request.body),
        code: fact.body.errorCode,
      }),
    EndTxnResponse(_, fact, model) {
      const command = endCommand(fact.request.version, fact.request.body)
      return checkAnswer(model, fact, {
        command,
        code: fact.body.errorCode,
        ...(command.isVersion2 && { granted: fact.body }),
      })
    },
    AddPartitionsToTxnRequest: (imageEnds, { node, request }, model) =>
      void imageEnds.set(request, model.node(node).imageEnd),
    AddPartitionsToTxnResponse: (imageEnds, fact, model) =>
      checkEach(addCommands(fact.request.version, fact.request.body).entries(), ([at, command]) =>
        checkAdded(model, fact, { command, at, imageEnd: imageEnds.get(fact.request) ?? 0 }),
      ),
  },
})

function checkAdded(
  model: Model,
  fact: FactOf<'AddPartitionsToTxnResponse'>,
  { command, at, imageEnd }: { readonly command: AddCommand; readonly at: number; readonly imageEnd: number },
): Outcome {
  const { body, request } = fact
  const topics =
    request.version < BATCHED_SINCE ? body.resultsByTopicV3AndBelow : body.resultsByTransaction[at]?.topicResults
  const codes = new Map<string, number>(
    topics?.flatMap(({ name, resultsByPartition }) =>
      resultsByPartition.map((one) => [`${name}-${one.partitionIndex}`, one.partitionErrorCode] as const),
    ),
  )
  const states = model.metadataHistory.since(Math.min(imageEnd, model.node(fact.node).imageEnd))
  const existence = (name: string): readonly boolean[] => {
    const [, topic = '', index] = /^(.*?)-(-?\d+)$/s.exec(name) ?? []
    return states.map((state) => state.partition(state.topicId(topic), Number(index)) !== undefined)
  }
  const isRefused = [...codes.values()].includes(errorCode.UNKNOWN_TOPIC_OR_PARTITION)
  return checkEach(command.partitions, (name) => {
    const [code, exists] = [codes.get(name), existence(name)]
    const what = `AddPartitionsToTxn for ${command.transactionalId} and ${name}`
    if (code === undefined) return `${what} has no result`
    if (code === errorCode.UNKNOWN_TOPIC_OR_PARTITION && exists.includes(false)) return true
    if (!exists.includes(true)) return checkCode(what, code, [errorCode.UNKNOWN_TOPIC_OR_PARTITION])
    if (isRefused) return checkCode(what, code, [errorCode.OPERATION_NOT_ATTEMPTED])
    return checkAnswer(model, fact, {
      code,
      command: command.kind === 'add' ? command : { ...command, partitions: [name] },
    })
  })
}

function checkAnswer(model: Model, fact: OnWire, answer: Answer): Outcome {
  const { api, version, atUs } = fact.request
  const { command, granted } = answer
  const { transactionalId: id, kind } = command
  if (id === '') return checkCode(`${api.name} for an empty id`, answer.code, [errorCode.INVALID_REQUEST])
  const fencedCode = version < FENCED_SINCE[kind] ? errorCode.INVALID_PRODUCER_EPOCH : errorCode.PRODUCER_FENCED
  const terms = termsFor(model, fact, id)
  if (unavailabilityCodes(terms, fact).includes(answer.code)) return true
  const levels = model.transactionCoordinators.levelsAt(model.node(fact.node))
  const firstEpoch = model.node(fact.node).setting('internal.transaction.first.epoch')
  let expected = 'it is not the coordinator'
  for (const term of terms.filter(({ loadedUs }) => loadedUs < Infinity)) {
    const versions = term.versionsSince(id, atUs)
    // A record was waiting to be committed.
    if (answer.code === errorCode.CONCURRENT_TRANSACTIONS && versions.length > 1) return true
    for (const [at, { candidates, record }] of versions.entries()) {
      for (const decision of candidates.flatMap((state) =>
        levels.map((level) => decide(state, command, level, firstEpoch)),
      )) {
        const code = decision.code === errorCode.PRODUCER_FENCED ? fencedCode : decision.code
        const problem =
          code === answer.code ? effectProblem(decision, versions.slice(at), answer) : `expected ${errorName(code)}`
        if (problem === undefined || mayFail(term, decision, answer.code)) return true
        if (at === 0 || code === answer.code) expected = `${id} was ${describeState(record?.state)}; ${problem}`
      }
    }
  }
  const asked = `${api.name} v${version}${kind === 'end' ? ` (${command.isCommitted ? 'commit' : 'abort'})` : ''} of ${producerOf(command)}`
  const result = answer.code === errorCode.NONE && granted !== undefined ? producerOf(granted) : errorName(answer.code)
  return problemOf(
    model,
    id,
    `${model.node(fact.node).name} responded to ${asked} with ${result}, but ${expected}`,
    kind,
  )
}

/** `versions` begins with the one that the decision was made for. */
function effectProblem(
  decision: Decision,
  versions: readonly Version[],
  { code, granted }: Answer,
): string | undefined {
  const { next } = decision
  if (next === undefined && code !== errorCode.NONE) return undefined
  const { state, committedUs } = versions[next === undefined ? 0 : 1]?.record ?? {}
  if (state === undefined || (next !== undefined && differenceOf(next, state) !== undefined)) {
    return `it has not stored ${describeState(next)}`
  }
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
  if (code === errorCode.COORDINATOR_LOAD_IN_PROGRESS)
    return next.producerId === NEW_ID || next.nextProducerId === NEW_ID
  if (code !== errorCode.UNKNOWN_SERVER_ERROR) return false
  const bytes = SMALL_RECORD_BYTES + 2 * next.partitions.join().length
  return replica.recentConfigs.some(
    ({ maxMessageBytes, segmentBytes }) => Math.min(maxMessageBytes, segmentBytes) < bytes,
  )
}
