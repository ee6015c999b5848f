import type { TransactionFailure } from '../../../client/transactions/transaction-outcomes.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Client } from '../../model/clients/client.ts'
import { guarantee, type Outcome } from '../invariant.ts'

/** The client raises these itself. Other invariants check its timeouts. */
const OWN_ERRORS = ['API_TIMED_OUT', 'CLOSED', 'NOT_A_MEMBER', 'INVALID_OFFSETS']

export const transactionOutcomes = guarantee('S51 a transaction reports what happened', {
  statement:
    'A producer asks to commit only if its application did, and all its records are acknowledged. It reports the decision that it received, and an unknown outcome exactly if a request may have committed.',
  source: 'KIP-98, KIP-890',
  on: {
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
      if (step === 'abort' && mayHaveCommitted(client))
        return `${what} succeeded, although a request may have committed`
      // Requests of the aborted transaction may still arrive (KAFKA-17754).
      if (step === 'abort' && hasWrites && !hasNewEpoch && (!imitatesOldClients || sendErrors.size > 0))
        return `${what} succeeded without a new epoch`
      const isDecided = step === 'commit' ? endings.at(-1)?.hasFailed === false : endings.length > 0
      return isDecided || !hasWrites || `${what} succeeded without a response of the coordinator`
    },
  },
})

function checkFailure(client: Client, failed: string, { error, certainty, recovery }: TransactionFailure): Outcome {
  const { sinceUs, sendErrors, isCommitSent } = client.producer!.transaction
  const hasCause =
    error === 'COMMIT_UNKNOWN' ||
    OWN_ERRORS.includes(error) ||
    sendErrors.has(error) ||
    client.hasReceived(error, sinceUs)
  if (!hasCause) return `${failed}, which it has not received`
  if (certainty === 'definite' && mayHaveCommitted(client)) return `${failed}, although a request may have committed`
  if (certainty === 'indefinite' && !isCommitSent) return `${failed}, although it never asked to commit`
  const isWrong =
    error === 'API_TIMED_OUT'
      ? recovery === 'close'
      : recovery === 'retry' || (error === 'PRODUCER_FENCED' && recovery !== 'close')
  return !isWrong || `${failed}, and advised to ${recovery}`
}

function mayHaveCommitted({ producer }: Client): boolean {
  const commits = producer!.transaction.endings.filter((attempt) => attempt.request('endTxn')!.committed)
  // From version 5 on, an epoch has one transaction, so this error proves that it was aborted.
  const isAborted = commits.some(({ version, codes }) => version >= 5 && codes.includes(errorCode.INVALID_TXN_STATE))
  return !isAborted && commits.some(({ error, hasFailed }) => !hasFailed || error?.sent)
}
