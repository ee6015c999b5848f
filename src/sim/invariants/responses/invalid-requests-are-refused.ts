import { errorCode, errorName } from '../../../protocol/errors.ts'
import { protocolRule } from '../invariant.ts'

export const invalidRequestsAreRefused = protocolRule('S24 invalid peers are refused', {
  statement:
    'A controller refuses a malformed, misdirected or foreign request of a node or an administrator with the error for that flaw.',
  source: 'KIP-497; KIP-595; KIP-630; KIP-631; KIP-858',
  on: {
    InvalidRequestAnswered: (_, { node, api, flaw, expected, error }) =>
      error === expected ||
      `controller ${node} responds to ${expected === errorCode.NONE ? 'a valid' : 'an invalid'} ${api} (${flaw}) with ${errorName(error)} instead of ${errorName(expected)}`,
  },
})
