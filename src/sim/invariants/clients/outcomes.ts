import type { Failure } from '../../../client/outcomes.ts'
import type { TransactionFailure } from '../../../client/transactions/transaction-outcomes.ts'
import { errorCode, errorName, isRetriable } from '../../../protocol/errors.ts'
import type { Client } from '../../model/clients/client.ts'
import { mayExceed, type PendingSend } from '../../model/clients/producer.ts'
import { guarantee, type Outcome } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

export const sendOutcomes = guarantee('S51 a send reports what happened', {
  statement:
    'A send succeeds with the offset that its leader returned. It fails only with an error that no retry can resolve, or at its timeout, and indefinitely if an attempt may have appended it. A flush waits for exactly the earlier sends.',
  source: 'KIP-8; KIP-91; KAFKA-13574',
  ClientTick(_, { client: { name, producer } }) {
    if (!producer?.sends.size) return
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
    const isAcknowledged = code === errorCode.NONE || code === errorCode.DUPLICATE_SEQUENCE_NUMBER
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
  // A batch that is certainly not in the log can be split.
  const isSplittable = code === errorCode.MESSAGE_TOO_LARGE && send.wasOnlyRefused && batch!.sends.length > 1
  if (code !== undefined && error === errorName(code)) return !isRetriable(code) && !isSplittable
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
    case 'TRANSACTION_ABORTED':
      return isTransactional && (step === 'abort' || Math.max(failedUs, client.failedUs) >= sinceUs)
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return placedUs === undefined && client.hasReceived(error)
    default:
      return (code === undefined || error === 'OUT_OF_ORDER_SEQUENCE_NUMBER') && client.hasReceived(error, startedUs)
  }
}

/** The client raises these itself. Other invariants check its timeouts. */
const OWN_ERRORS = ['API_TIMED_OUT', 'CLOSED', 'NOT_A_MEMBER', 'INVALID_OFFSETS', 'COMMIT_UNKNOWN']

export const transactionOutcomes = guarantee('S51 a transaction reports what happened', {
  statement:
    'A producer asks to commit only if its application did, and all its records are acknowledged. It reports the decision that it received, and an unknown outcome exactly if a request may have committed.',
  source: 'KIP-98, KIP-890',
  AttemptSent(_, { client: { name, producer }, attempt }) {
    const request = attempt.request('endTxn')
    if (producer === undefined || request === undefined) return
    const { step, sendErrors, isCommitSent, imitatesOldClients } = producer.transaction
    if (imitatesOldClients && attempt.version >= 5)
      return `${name} must use the old protocol, but sent EndTxn ${attempt.version}`
    if (producer.sends.size > 0) return `${name} ended a transaction that has pending records`
    if (!request.committed) return step === 'abort' || `${name} asked to abort during its ${step}`
    if (sendErrors.size > 0) return `${name} asked to commit, although a record failed with ${[...sendErrors]}`
    return step === 'commit' || isCommitSent || `${name} asked to commit during its ${step}`
  },
  TransactionStepEnded(_, { client, step, outcome }) {
    const what = `the ${step} of ${client.name}`
    if (outcome.kind === 'failed')
      return checkFailure(client, `${what} failed ${outcome.certainty}ly with ${outcome.error}`, outcome)
    const { hasWrites, endings, sendErrors, hasNewEpoch, imitatesOldClients } = client.producer!.transaction
    if (step === 'commit' && sendErrors.size > 0) return `${what} succeeded, although a record failed`
    if (step === 'abort' && mayHaveCommitted(client)) return `${what} succeeded, although a request may have committed`
    // Requests of the aborted transaction may still arrive (KAFKA-17754).
    if (step === 'abort' && hasWrites && !hasNewEpoch && (!imitatesOldClients || sendErrors.size > 0))
      return `${what} succeeded without a new epoch`
    const isDecided = step === 'commit' ? endings.at(-1)?.hasFailed === false : endings.length > 0
    return isDecided || !hasWrites || `${what} succeeded without a response of the coordinator`
  },
})

function checkFailure(client: Client, failed: string, { error, certainty, recovery }: TransactionFailure): Outcome {
  const { sinceUs, sendErrors, isCommitSent } = client.producer!.transaction
  const hasCause = OWN_ERRORS.includes(error) || sendErrors.has(error) || client.hasReceived(error, sinceUs)
  if (!hasCause) return `${failed}, which it has not received`
  if (certainty === 'definite' && mayHaveCommitted(client)) return `${failed}, although a request may have committed`
  if (certainty === 'indefinite' && !isCommitSent) return `${failed}, although it never asked to commit`
  const isTooMild = recovery === 'retry' || (error === 'PRODUCER_FENCED' && recovery !== 'close')
  const isWrong = error === 'API_TIMED_OUT' ? recovery === 'close' : isTooMild
  return !isWrong || `${failed}, and advised to ${recovery}`
}

function mayHaveCommitted({ producer }: Client): boolean {
  const commits = producer!.transaction.endings.filter((attempt) => attempt.request('endTxn')!.committed)
  // From version 5 on, an epoch has one transaction, so this error proves that it was aborted.
  const isAborted = commits.some(({ version, codes }) => version >= 5 && codes.includes(errorCode.INVALID_TXN_STATE))
  return !isAborted && commits.some(({ error, hasFailed }) => !hasFailed || error?.sent)
}

export const commitOutcomes = guarantee('S53 a commit reports what happened', {
  statement:
    'A commit of offsets succeeds exactly if the coordinator has accepted it. It fails indefinitely if one of its requests got no response.',
  source: 'Jepsen, definite and indefinite errors',
  CommitEnded(_, { client: { name, member }, outcome }) {
    const attempts = member!.commitAttempts
    if (attempts === undefined) return
    const isAccepted = attempts.some(({ hasFailed }) => !hasFailed)
    if (outcome.kind === 'ok')
      return isAccepted || `a commit of ${name} succeeded, but the coordinator did not accept it`
    const failed = `a commit of ${name} failed ${outcome.certainty}ly with ${outcome.error}`
    if (isAccepted) return `${failed}, but the coordinator accepted it`
    if (outcome.certainty === 'indefinite' || !attempts.some(({ error }) => error?.sent)) return true
    return `${failed}, but a request got no response`
  },
})
