import type { Failure } from '../../../client/outcomes.ts'
import type { TracedFailure } from '../../../client/trace.ts'
import type { TransactionFailure } from '../../../client/transactions/transaction-outcomes.ts'
import { isFailure, isRetry, leavesInDoubt, reactionsTo } from '../../../protocol/client-reactions.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import { mayExceed, type PendingSend, refusesNumbers } from '../../model/clients/producer.ts'
import { checkEach, guarantee, type Outcome } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

export const sendOutcomes = guarantee('S51 a send reports what happened', {
  statement:
    'A send succeeds with the offset that its leader returned. It fails only with an error that no retry can resolve, or at its timeout, and indefinitely if an attempt may have appended it. A flush waits for exactly the earlier sends.',
  source: 'KIP-8; KIP-91; KAFKA-13574',
  ClientTick(_, { client: { name, producer } }) {
    if (!producer?.sends.size) return
    // The first denial may be the response to a request from before the send.
    const [first] = producer.sends.values()
    if (first!.placedUs === undefined && (first!.denials ?? 0) > 2)
      return `a send of ${name} waits for ${first!.topic}, although the metadata has a final error for it`
    for (const send of producer.sends.values()) if (send.flushesBefore <= producer.flushes.ended) return
    return `a flush of ${name} waits for a later send`
  },
  SendEnded(_, { client, record, outcome }) {
    const send = client.producer!.sends.get(record)
    if (send === undefined) return `a send of ${client.name} ended twice`
    const { topic, batch, index = 0, isInDoubt } = send
    const { ended, endedUs } = client.producer!.flushes
    // A flush may be reported just before the last of its sends.
    if (ended > send.flushesBefore && endedUs !== client.nowUs)
      return `a flush of ${client.name} ended before an earlier send`
    const what = `a send of ${client.name} to ${batch ? `${topic}-${batch.partition}` : topic}`
    const { code, baseOffset = -1 } = batch?.result ?? {}
    const last = `its last attempt got ${code === undefined ? 'no response' : errorName(code)}`
    const isAcknowledged =
      code === errorCode.NONE || (code !== undefined && reactionsTo('Produce', code).includes('ignore'))
    if (outcome.kind === 'acknowledged') {
      if (!isAcknowledged) return `${what} succeeded, but ${last}`
      const offset = baseOffset < 0 ? undefined : baseOffset + index
      if (outcome.offset === offset && outcome.partition === batch!.partition) return true
      return `${what} returned offset ${outcome.offset} of partition ${outcome.partition}; expected offset ${offset}`
    }
    const isInFlight = batch !== undefined && batch.result === undefined
    const failed = `${what} failed ${outcome.certainty}ly with ${outcome.error} after ${elapsedMs(client, send.startedUs)} ms`
    if (isAcknowledged || !hasCause(client, send, outcome))
      return `${failed}, but ${batch ? last : 'it was never sent'}`
    if (outcome.certainty === 'indefinite')
      return !send.wasOnlyRefused || isInFlight || `${failed}, but no attempt can have appended it`
    return !(isInDoubt || isInFlight) || `${failed}, but an attempt may have appended it`
  },
})

function hasCause(client: Client, send: PendingSend, { error }: Failure): boolean {
  const { settings, sends, failedUs, transaction, isTransactional } = client.producer!
  const { batch, startedUs, placedUs, topic, partition = 0 } = send
  const code = batch?.result?.code
  const { step, sinceUs } = transaction
  // The refusal of a batch that a later one has overtaken is reported under one name.
  if (refusesNumbers(code) && error === 'OUT_OF_ORDER_SEQUENCE_NUMBER' && batch!.isOvertaken) return true
  if (code !== undefined && error === errorName(code)) return mayFailAfter(client, send, code)
  // A batch that needs new numbers fails if the producer gets no id.
  const { codes = [], endedUs } = client.producer!.identityRequest ?? {}
  if (endedUs === client.nowUs && codes.map(errorName).includes(error)) return client.mayReport(error, endedUs)
  switch (error) {
    case 'CLOSED':
      return client.isClosed
    case 'DELIVERY_TIMED_OUT':
      // The timeout of a batch counts from its first record, which fails first.
      return failedUs === client.nowUs || elapsedMs(client, placedUs ?? Infinity) >= settings.deliveryTimeoutMs
    case 'METADATA_TIMED_OUT':
      return (placedUs ?? client.nowUs) === client.nowUs && elapsedMs(client, startedUs) >= settings.maxBlockMs
    case 'INVALID_PARTITION':
      if (placedUs !== undefined || partition < 0) return partition < 0
      return partition >= client.leaders.partitionCount(topic) && client.refreshStartedUs >= startedUs
    case 'MESSAGE_TOO_LARGE':
      return mayExceed([send], settings.maxRequestBytes)
    case 'BUFFER_EXHAUSTED':
      return mayExceed(sends.values(), settings.bufferBytes)
    case 'EARLIER_RECORD_FAILED':
      return settings.failsInOrder && failedUs >= 0
    case 'EPOCH_SPENT':
      return settings.identity !== undefined && (failedUs >= 0 || client.producer!.wereNumbersRefused)
    case 'TRANSACTION_ABORTED':
      return isTransactional && (step === 'abort' || Math.max(failedUs, client.failedUs) >= sinceUs)
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return placedUs === undefined && client.hasReceived(error)
    default:
      return (code === undefined || error === 'OUT_OF_ORDER_SEQUENCE_NUMBER') && client.mayReport(error, startedUs)
  }
}

function mayFailAfter({ producer }: Client, { wasOnlyRefused, batch }: PendingSend, code: number): boolean {
  const { isTransactional, settings } = producer!
  return reactionsTo('Produce', code).some((reaction) => {
    if (reaction === 'split') return !wasOnlyRefused || batch!.sends.length === 1
    if (reaction !== 'bump-epoch') return isFailure(reaction)
    // A batch also fails with OUT_OF_ORDER_SEQUENCE_NUMBER if a later one was stored first.
    const bumpsEpoch = settings.idempotent && !isTransactional && settings.identity === undefined
    return !wasOnlyRefused || !bumpsEpoch || !batch!.needsNewEpoch
  })
}

/** The client raises these itself. Other invariants check its timeouts. */
const OWN_ERRORS = [
  ...['API_TIMED_OUT', 'CLOSED', 'NOT_A_MEMBER', 'INVALID_OFFSETS', 'COMMIT_UNKNOWN'],
  ...['INVALID_PARTITION', 'INVALID_STATE', 'NO_SUCH_TRANSACTION'],
]

/** A producer cannot continue after these, which are not the errors of a response. */
const LOCAL_FATAL_ERRORS = ['CLOSED', 'AUTHENTICATION_FAILED', 'UNSUPPORTED_VERSION']

export const transactionOutcomes = guarantee('S51 a transaction reports what happened', {
  statement:
    'A producer asks to commit only if its application did, and all its records are acknowledged. It reports the decision that it received, and an unknown outcome exactly if a request may have committed. It advises to close only after a fatal error, and always then.',
  source: 'KIP-98, KIP-890',
  AttemptSent(_, { client: { name, producer }, attempt }) {
    const request = attempt.request('endTxn')
    if (producer === undefined || request === undefined) return
    const { step, sendErrors, refusal, isCommitSent, imitatesOldClients } = producer.transaction
    if (imitatesOldClients && attempt.version >= 5)
      return `${name} must use the old protocol, but sent EndTxn ${attempt.version}`
    if (producer.sends.size > 0) return `${name} ended a transaction that has pending records`
    if (!request.committed) return step === 'abort' || `${name} asked to abort during its ${step}`
    if (sendErrors.size > 0) return `${name} asked to commit, although a record failed with ${[...sendErrors]}`
    if (refusal !== undefined) return `${name} asked to commit, although an addition failed with ${refusal}`
    return step === 'commit' || isCommitSent || `${name} asked to commit during its ${step}`
  },
  TransactionStepStarted(_, { client: { name, producer }, step }) {
    return (
      producer!.closedBy === undefined ||
      `${name} began its ${step}, although it has stopped with ${producer!.closedBy}`
    )
  },
  TransactionRefused(_, { client: { name, producer }, failure: { error } }) {
    const hasCause = producer!.mayStop || producer!.closedBy !== undefined || LOCAL_FATAL_ERRORS.includes(error)
    return hasCause || `${name} has stopped with ${error}, although an abort would let it continue`
  },
  TransactionStepEnded(_, { client, step, outcome }) {
    const what = `the ${step} of ${client.name}`
    if (outcome.kind === 'failed')
      return checkFailure(client, `${what} failed ${outcome.certainty}ly with ${outcome.error}`, outcome)
    const { hasWrites, endings, sendErrors, refusal, hasNewEpoch, imitatesOldClients } = client.producer!.transaction
    if (step === 'commit' && sendErrors.size > 0) return `${what} succeeded, although a record failed`
    if (step === 'commit' && refusal !== undefined) return `${what} succeeded, although an addition failed`
    if (step === 'init' && !hasNewEpoch) return `${what} succeeded without an epoch`
    if (step === 'abort' && mayHaveCommitted(client)) return `${what} succeeded, although a request may have committed`
    // Requests of the aborted transaction may still arrive (KAFKA-17754).
    if (step === 'abort' && hasWrites && !hasNewEpoch && (!imitatesOldClients || sendErrors.size > 0))
      return `${what} succeeded without a new epoch`
    const isDecided = step === 'commit' ? endings.at(-1)?.hasFailed === false : endings.length > 0
    return isDecided || !hasWrites || `${what} succeeded without a response of the coordinator`
  },
})

function checkFailure(client: Client, failed: string, { error, certainty, recovery }: TransactionFailure): Outcome {
  const { transaction, stopped, mayStop } = client.producer!
  const { step, sinceUs, sendErrors, isCommitSent } = transaction
  const hasCause = OWN_ERRORS.includes(error) || sendErrors.has(error) || client.mayReport(error, sinceUs)
  if (!hasCause) return `${failed}, which it has not received or must retry`
  if (certainty === 'definite' && mayHaveCommitted(client)) return `${failed}, although a request may have committed`
  if (certainty === 'indefinite' && !isCommitSent) return `${failed}, although it never asked to commit`
  const isFatal = stopped !== undefined || LOCAL_FATAL_ERRORS.includes(error)
  // Only a commit can be followed by an abort.
  const mayClose = isFatal || (error !== 'API_TIMED_OUT' && (mayStop || step !== 'commit'))
  const isWrong = recovery === 'close' ? !mayClose : isFatal || (recovery === 'retry' && error !== 'API_TIMED_OUT')
  return !isWrong || `${failed}, and advised to ${recovery}`
}

function mayHaveCommitted({ producer }: Client): boolean {
  const commits = producer!.transaction.endings.filter((attempt) => attempt.request('endTxn')!.committed)
  // From version 5 on, an epoch has one transaction, so this error proves that it was aborted.
  const isAborted = commits.some(({ version, codes }) => version >= 5 && codes.includes(errorCode.INVALID_TXN_STATE))
  return !isAborted && commits.some(({ isInDoubt, hasFailed }) => !hasFailed || isInDoubt)
}

export const commitOutcomes = guarantee('S53 a commit reports what happened', {
  statement:
    'A commit of offsets succeeds exactly if the coordinator has accepted it. It fails indefinitely if one of its requests may have taken effect.',
  source: 'Jepsen, definite and indefinite errors',
  CommitEnded(_, { client, outcome }) {
    const { name, member } = client
    const attempts = member!.commitAttempts
    if (attempts === undefined) return
    const isAccepted = attempts.some(({ hasFailed }) => !hasFailed)
    if (outcome.kind === 'ok')
      return isAccepted || `a commit of ${name} succeeded, but the coordinator did not accept it`
    const failed = `a commit of ${name} failed ${outcome.certainty}ly with ${outcome.error}`
    if (isAccepted) return `${failed}, but the coordinator accepted it`
    return checkReport(client, failed, outcome, attempts)
  },
})

export const adminOutcomes = guarantee('S50 an admin call reports what happened', {
  statement:
    'An admin call fails if a request has a final error, and otherwise only at its timeout. The failure is indefinite if a request may have changed something, and definite if its one request was refused.',
  source: 'KIP-117, KIP-266; Jepsen, definite and indefinite errors',
  AdminCallEnded(_, { client, failures }) {
    const call = client.admin!.call
    if (call === undefined) return
    const what = `an admin call of ${client.name}`
    if (failures.length === 0) return call.problem === undefined || `${what} succeeded after ${call.problem}`
    return checkEach(failures, (failure) => {
      const failed = `${what} failed ${failure.certainty}ly with ${failure.error}`
      return checkReport(client, failed, failure, call.changes, call.startedUs)
    })
  },
})

/** Checks a failure against the requests by which its call may have changed something. */
function checkReport(
  client: Client,
  failed: string,
  { error, certainty }: TracedFailure,
  changes: readonly Attempt[],
  sinceUs = 0,
): Outcome {
  if (!OWN_ERRORS.includes(error) && !client.mayReport(error, sinceUs))
    return `${failed}, which it has not received or must retry`
  const inDoubt = changes.find((attempt) => attempt.isInDoubt || isPartlyAccepted(attempt))
  if (certainty === 'definite') return !inDoubt || `${failed}, but a ${inDoubt.api.name} request may have taken effect`
  const [only, ...others] = changes
  if (only === undefined || others.length > 0 || inDoubt || only.codes.length === 0) return true
  const isRefused = only.codes.every((code) => leavesInDoubt(only.api.name, code) === false)
  return (
    !isRefused ||
    only.codes.some((code) => only.reactionsTo(code).every(isRetry)) ||
    `${failed}, but its one request was refused`
  )
}

/** Whether some entries of a request with a single outcome have succeeded. */
function isPartlyAccepted(attempt: Attempt): boolean {
  const results =
    attempt.response('offsetCommit')?.topics.flatMap(({ partitions }) => partitions) ??
    attempt.response('alterShareGroupOffsets')?.responses.flatMap(({ partitions }) => partitions) ??
    attempt.response('createAcls')?.results
  return results?.some(({ errorCode: code }) => code === errorCode.NONE) ?? false
}
