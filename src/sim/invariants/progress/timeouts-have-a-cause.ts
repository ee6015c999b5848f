import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { EVERYTHING } from '../../model/clock.ts'
import { innerCheck } from '../invariant.ts'
import { hasCode } from '../responses/codes.ts'

/** After a disturbance, a node may wait for a dead connection until its request times out, which takes 30 s by default. */
const RECOVERY_US = 35_000_000
/** More network hops than any request needs, including a forwarded change that waits for its replicas. */
const HOPS = 100

/** The state has the time at which each node first became ready. */
export const timeoutsHaveACause = innerCheck<Map<number, number>>('L2 timeouts have a cause', {
  statement:
    'No request times out in an undisturbed cluster if it allows enough time, and no write times out before its timeout has passed.',
  source: 'Kafka protocol guide, REQUEST_TIMED_OUT',
  initial: () => new Map(),
  on: {
    ProcessReady: (readyUs, { node }, { nowUs }) => void readyUs.set(node, readyUs.get(node) ?? nowUs),
    Response(readyUs, { node, request, body }, model) {
      const { api, atUs, clientId } = request
      const waitedUs = model.nowUs - atUs
      const isWrite = api === apis.produce || api === apis.deleteRecords
      // A follower that has caught up during another change of the ISR joins it with its next fetch.
      const rejoinUs = isWrite ? model.node(node).setting('replica.fetch.wait.max.ms') * 1000 : 0
      const enoughUs = model.node(node).slackUs + HOPS * model.latencyUs + rejoinUs
      if (api === apis.fetch || !(isWrite || waitedUs > enoughUs)) return
      if (!hasCode(body, errorCode.REQUEST_TIMED_OUT)) return true
      const timedOut = `the ${api.name} request of ${clientId} timed out at ${model.node(node).name} after ${Math.round(waitedUs / 1000)} ms`
      const { timeoutMs = 0 } = request.body as { readonly timeoutMs?: number }
      // Clocks drift, and a broker that stops completes what still waits.
      if (isWrite && waitedUs < timeoutMs * 990 && model.node(node).isServing)
        return `${timedOut}, but allowed ${timeoutMs} ms`
      const isCalm = model.nodes.every(({ id }) => {
        const quietUs = model.clock.quietSinceUs(id, EVERYTHING)
        return quietUs <= (readyUs.get(id) ?? -1) ? quietUs <= atUs : quietUs + RECOVERY_US <= atUs
      })
      return waitedUs > enoughUs && isCalm ? `${timedOut}, although nothing disturbed the cluster` : true
    },
  },
})
