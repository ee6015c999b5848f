import { innerCheck } from '../invariant.ts'

/** What a stopping node may wait for its peers: for both listeners to drain, and for the voters to acknowledge a resignation. */
const PEERS_US = 3_500_000

/** A periodic task may wake a stop that has missed its callback, so the limit for a whole restart would not show that. */
export const stopsEnd = innerCheck<Map<number, number>>('L2 a stop ends', {
  statement:
    'After its controlled shutdown, a node waits only briefly for clients and voters before it closes its logs.',
  source: "Kafka's BrokerServer.shutdown",
  initial: () => new Map(),
  on: {
    ComponentsStopping: (sinceUs, { node }, { nowUs }) => void sinceUs.set(node, nowUs),
    LogsClosing(sinceUs, fact, model) {
      const node = model.node(fact.node)
      const fromUs = Math.max(sinceUs.get(node.id) ?? model.nowUs, node.quietSinceUs())
      sinceUs.delete(node.id)
      const waitedMs = Math.round((model.nowUs - fromUs) / 1000)
      return (
        !node.hasWaited(fromUs, PEERS_US + 2 * node.slackUs) ||
        `${node.name} took ${waitedMs} ms to stop its components`
      )
    },
    ProcessEnded: (sinceUs, { node }) => void sinceUs.delete(node),
  },
})
