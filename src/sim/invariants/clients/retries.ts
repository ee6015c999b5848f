import { apis } from '../../../protocol/apis.ts'
import { errorCode, errorName, isRetriable } from '../../../protocol/errors.ts'
import type { Attempt } from '../../model/clients/attempt.ts'
import type { Client } from '../../model/clients/client.ts'
import { type PendingSend, SEQUENCE_ERRORS } from '../../model/clients/producer.ts'
import { checkEach, innerCheck, type Outcome } from '../invariant.ts'
import { backoffMinMs, elapsedMs } from './timing.ts'

export const retries = innerCheck('S50 clients retry after a backoff', {
  statement:
    'A client repeats only a request that has failed, and pauses first unless it has learned of a new leader. A closed client sends nothing.',
  source: 'KIP-580, KIP-951',
  on: {
    AttemptStarted: (_, { client, attempt }) => checkCall(client, attempt),
    AttemptSent(_, { client, attempt }) {
      const { name, isClosed, producer, consumer } = client
      if (isClosed) return `${name} sent a ${attempt.api.name} request after it was closed`
      if (producer) return checkEach(producer.batches, ({ sends: [first] }) => first && checkSend(client, first))
      return checkEach(consumer?.positionsOf(attempt) ?? [], (position) => {
        const failure = consumer!.fetches.get(attempt)!.expected.get(position.name)?.failure
        const isRetry = failure && (failure.code === undefined || isTransient(failure.code))
        return isRetry ? checkPause(client, `a fetch of ${position.name}`, failure.atUs) : undefined
      })
    },
  },
})

const isTransient = (code: number) => isRetriable(code) && code !== errorCode.CORRUPT_MESSAGE

function checkCall(client: Client, { api }: Attempt): Outcome {
  // One call asks several leaders for offsets, and metadata is also requested without a call.
  if (api === apis.listOffsets || api === apis.metadata) return
  const attempts = client.callsOf(api)[0]?.attempts ?? []
  const last = attempts.at(-1)
  if (last === undefined || last.codes.includes(errorCode.CONCURRENT_TRANSACTIONS)) return
  if (!last.hasFailed) return `${client.name} repeated a ${api.name} request that had not failed`
  return checkPause(client, `a ${api.name} request`, last.endedUs!, attempts.length)
}

function checkSend(client: Client, { batch }: PendingSend): Outcome {
  if (batch === undefined) return
  const what = `a batch for ${batch.topic}-${batch.partition}`
  if (batch.result === undefined) return `${client.name} repeated ${what} that is still in flight`
  const { code, atUs, hasNewLeader } = batch.result
  if (code !== undefined && !isRetriable(code)) {
    const isSplit = code === errorCode.MESSAGE_TOO_LARGE && batch.sends.length > 1
    return isSplit || SEQUENCE_ERRORS.includes(code) || `${client.name} repeated ${what} after ${errorName(code)}`
  }
  return hasNewLeader || code === errorCode.CONCURRENT_TRANSACTIONS || checkPause(client, what, atUs)
}

function checkPause(client: Client, what: string, failedUs: number, failures = 1): Outcome {
  const [ms, leastMs] = [elapsedMs(client, failedUs), backoffMinMs(client, failures)]
  return ms >= leastMs || `${client.name} repeated ${what} after ${ms} ms, but its backoff is at least ${leastMs} ms`
}
