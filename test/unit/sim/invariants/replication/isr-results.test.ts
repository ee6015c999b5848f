import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import type { AnyInvariant } from '../../../../../src/sim/invariants/invariant.ts'
import { isrResultsAreUsed } from '../../../../../src/sim/invariants/replication/isr-proposals.ts'
import { ClusterScript, describeCases, topicId } from '../cluster-script.ts'

/** Node 2 proposes an ISR in this partition epoch, and the controller responds with this code and the next epoch. */
function propose(cluster: ClusterScript, partitionEpoch: number, code: number = errorCode.NONE, connection = 1): void {
  const topicsWith = (fields: object) => [{ topicId, partitions: [{ partitionIndex: 0, ...fields }] }]
  const body = { brokerId: 2, topics: topicsWith({ partitionEpoch, newIsr: [], newIsrWithEpochs: [] }) }
  const respond = cluster.request(1, apis.alterPartition, body, { client: 2, connection })
  respond({ errorCode: errorCode.NONE, topics: topicsWith({ errorCode: code, partitionEpoch: partitionEpoch + 1 }) })
}

/** Node 2 has known its controller for a while. */
function settled(invariant: AnyInvariant): ClusterScript {
  const cluster = new ClusterScript(invariant)
  cluster.pass(6000)
  return cluster
}

describeCases(isrResultsAreUsed, settled, [
  [
    'a change is sent again if its sender has given it up for another controller',
    (it) => {
      propose(it, 0)
      propose(it, 1)
      it.role(2, 'follower', 2, 3)
      propose(it, 1)
    },
    null,
  ],
  [
    'a confirmed change is not sent again',
    (it) => {
      propose(it, 0)
      propose(it, 0)
    },
    'repeats its ISR change of orders-0 in partition epoch 0',
  ],
  [
    'a change is sent again after an error, and on another connection',
    (it) => {
      propose(it, 0, errorCode.REQUEST_TIMED_OUT)
      propose(it, 0)
      propose(it, 0, errorCode.NONE, 2)
      propose(it, 1, errorCode.NONE, 2)
    },
    null,
  ],
])
