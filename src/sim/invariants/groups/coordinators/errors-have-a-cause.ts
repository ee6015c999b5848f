import { errorCode, errorName } from '../../../../protocol/errors.ts'
import { isProducerError } from '../../../model/groups/call.ts'
import { acceptableErrors } from '../../../model/groups/requests.ts'
import { protocolRule } from '../../invariant.ts'
import { nameOf } from '../messages.ts'

export const errorsHaveACause = protocolRule('S16 errors have a cause', {
  statement:
    'A request about a group fails if and only if an error applies to it, and then with such an error. It succeeds only when ' +
    'the state that it met is committed, and times out only after the commit timeout.',
  source: 'Kafka protocol guide; KIP-345; KIP-848',
  on: {
    GroupCallAnswered: (_, { node, call }, model) => {
      const acceptable = acceptableErrors(call)
      if (acceptable.some((error) => error === call.error)) return true
      const waiting = call.waitsFor === 'members' ? 'wait for the other members' : 'wait for its commit'
      const expected = acceptable.length === 0 ? waiting : `get ${acceptable.map(errorName).join(' or ')}`
      return `${model.node(node).name} answered ${nameOf(call)} with ${errorName(call.error)}, but it must ${expected}`
    },
    CoordinatorWrote: (_, { node, partition, error, transactional }, model) => {
      const term = model.groups.termsAt(node).get(partition)
      if (error === errorCode.NONE || term?.state !== 'serving') return undefined
      if (transactional !== undefined && isProducerError(error)) return undefined
      // The model does not see the records of a failed write, so it accepts a size error if batches are limited at all.
      const { maxMessageBytes, segmentBytes } = term.replica.config
      const hasCause =
        error === errorCode.UNKNOWN_SERVER_ERROR
          ? Math.min(maxMessageBytes, segmentBytes, ...term.replica.recentConfigs.map((one) => one.maxMessageBytes)) <
            BATCH_BYTES_AMPLE
          : term.replica.role !== 'leader' || term.node.quietSinceUs() + term.node.slackUs >= model.nowUs
      return (
        hasCause || {
          message: `a write of ${term.node.name} failed with ${errorName(error)} without a cause`,
          partition,
        }
      )
    },
  },
})

/** More than the records of any group in a simulation. */
const BATCH_BYTES_AMPLE = 100_000
