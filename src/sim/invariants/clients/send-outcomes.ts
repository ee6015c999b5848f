import type { Failure } from '../../../client/outcomes.ts'
import { errorCode, errorName, isRetriable } from '../../../protocol/errors.ts'
import type { Client } from '../../model/clients/client.ts'
import { mayExceed, type PendingSend } from '../../model/clients/producer.ts'
import { guarantee } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

export const sendOutcomes = guarantee('S51 a send reports what happened', {
  statement:
    'A send succeeds with the offset that its leader returned. It fails only with an error that no retry can resolve, or at its timeout, and indefinitely if an attempt may have appended it.',
  source: 'KIP-91; KAFKA-13574',
  on: {
    SendEnded(_, { client, record, outcome }) {
      const send = client.producer!.sends.get(record)
      if (send === undefined) return `a send of ${client.name} ended twice`
      const { topic, batch, index, isInDoubt } = send
      const what = `a send of ${client.name} to ${batch ? `${topic}-${batch.partition}` : topic}`
      const { code, baseOffset = -1 } = batch?.result ?? {}
      const last = `its last attempt got ${code === undefined ? 'no response' : errorName(code)}`
      const isAcknowledged = code === errorCode.NONE || code === errorCode.DUPLICATE_SEQUENCE_NUMBER
      if (outcome.kind === 'acknowledged') {
        if (!isAcknowledged) return `${what} succeeded, but ${last}`
        const offset = baseOffset < 0 ? undefined : baseOffset + index
        return (
          (outcome.offset === offset && outcome.partition === batch!.partition) ||
          `${what} returned offset ${outcome.offset} of partition ${outcome.partition}; expected offset ${offset}`
        )
      }
      const isInFlight = batch !== undefined && batch.result === undefined
      const failed = `${what} failed ${outcome.certainty}ly with ${outcome.error} after ${elapsedMs(client, send.startedUs)} ms`
      if (isAcknowledged || !hasCause(client, send, outcome))
        return `${failed}, but ${batch ? last : 'it was never sent'}`
      if (outcome.certainty === 'indefinite')
        return !send.wasOnlyRefused || isInFlight || `${failed}, but no attempt can have appended it`
      return !(isInDoubt || isInFlight) || `${failed}, but an attempt may have appended it`
    },
  },
})

function hasCause(client: Client, send: PendingSend, { error }: Failure): boolean {
  const { settings, sends, failedUs, transaction, isTransactional } = client.producer!
  const { batch, startedUs, placedUs, topic, partition = 0 } = send
  const code = batch?.result?.code
  if (code !== undefined && error === errorName(code)) return !isRetriable(code) && !isSplittable(send, code)
  switch (error) {
    case 'CLOSED':
      return client.isClosed
    case 'DELIVERY_TIMED_OUT':
      // The timeout of a batch counts from its first record, which fails first.
      return failedUs === client.nowUs || elapsedMs(client, placedUs ?? Infinity) >= settings.deliveryTimeoutMs
    case 'METADATA_TIMED_OUT':
      return (placedUs ?? client.nowUs) === client.nowUs && elapsedMs(client, startedUs) >= settings.maxBlockMs
    case 'INVALID_PARTITION':
      return (
        partition < 0 ||
        (placedUs === undefined &&
          partition >= client.leaders.partitionCount(topic) &&
          client.refreshStartedUs >= startedUs)
      )
    case 'MESSAGE_TOO_LARGE':
      return mayExceed([send], settings.maxRequestBytes)
    case 'BUFFER_EXHAUSTED':
      return mayExceed(sends.values(), settings.bufferBytes)
    case 'EARLIER_RECORD_FAILED':
      return settings.failsInOrder && failedUs >= 0
    case 'TRANSACTION_ABORTED':
      return (
        isTransactional && (transaction.step === 'abort' || Math.max(failedUs, client.failedUs) >= transaction.sinceUs)
      )
    case 'UNKNOWN_TOPIC_OR_PARTITION':
      return placedUs === undefined && client.hasReceived(error)
    default:
      return (code === undefined || error === 'OUT_OF_ORDER_SEQUENCE_NUMBER') && client.hasReceived(error, startedUs)
  }
}

/** A batch that is certainly not in the log can be split. */
function isSplittable({ batch, wasOnlyRefused }: PendingSend, code: number): boolean {
  return code === errorCode.MESSAGE_TOO_LARGE && wasOnlyRefused && batch!.sends.length > 1
}
