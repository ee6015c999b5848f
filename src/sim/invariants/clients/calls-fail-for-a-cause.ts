import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { protocolRule } from '../invariant.ts'
import { elapsedMs } from './timing.ts'

/** A transaction that cannot commit gives these up. */
const ADDITIONS: readonly Api[] = [apis.addPartitionsToTxn, apis.addOffsetsToTxn, apis.txnOffsetCommit]

/** The calls that must wait for a coordinator. A member that leaves need not. */
const PERSISTENT: readonly Api[] = [
  ...ADDITIONS,
  ...[apis.initProducerId, apis.endTxn, apis.offsetCommit, apis.offsetFetch, apis.joinGroup, apis.syncGroup],
]

const TRANSIENT: readonly number[] = [
  ...[errorCode.NOT_COORDINATOR, errorCode.COORDINATOR_NOT_AVAILABLE],
  ...[errorCode.COORDINATOR_LOAD_IN_PROGRESS, errorCode.CONCURRENT_TRANSACTIONS, errorCode.UNSTABLE_OFFSET_COMMIT],
]

export const callsFailForACause = protocolRule('S50 client calls fail for a cause', {
  statement:
    'A call fails only with an error that it has received, at its timeout, or because the client was closed. The failure is indefinite if a request got no response.',
  source: 'KIP-266; Jepsen, definite and indefinite errors',
  on: {
    CallEnded(_, { client, call, failure }) {
      const what = `a ${call.api.name} call of ${client.name}`
      const pending = client.calls.get(call)
      if (pending === undefined) return `${what} ended twice`
      const { api, startedUs, timeoutMs, attempts = [] } = pending
      if (failure === undefined) {
        const isChecked = (client.member ?? client.producer) !== undefined && PERSISTENT.includes(api)
        const code = isChecked ? attempts.at(-1)?.codes.find((one) => TRANSIENT.includes(one)) : undefined
        return code === undefined || `${what} was not retried after ${errorName(code)}`
      }
      const { error, certainty } = failure
      if (certainty === 'definite' && api !== apis.listOffsets && attempts.some((attempt) => attempt.error?.sent))
        return `${what} failed definitely with ${error}, although a request got no response`
      if (error === 'CLOSED') return client.isClosed || `${what} failed with CLOSED, but the client is open`
      if (error !== 'API_TIMED_OUT')
        return client.hasReceived(error, startedUs) || `${what} failed with ${error}, which it has not received`
      const ms = elapsedMs(client, startedUs)
      return ms >= timeoutMs || ADDITIONS.includes(api) || `${what} timed out after ${ms} of ${timeoutMs} ms`
    },
  },
})
