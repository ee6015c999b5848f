import { type Api, apis } from '../../../protocol/apis.ts'
import type { Invariant } from '../invariant.ts'

/** The count starts again with every tick. A retry waits at least 20 ms, and a long poll longer. */
const REQUESTS_MAX = 100

/** Clients send other requests as fast as their applications work. */
const lookups: readonly Api[] = [apis.metadata, apis.findCoordinator, apis.initProducerId]

const restart = (counts: Map<number, number>) => counts.clear()

/** The state counts the requests of each API on each link between nodes, and on each connection of a client. */
export const nodesDoNotSpin: Invariant<Map<number, number>> = {
  name: 'L8 nodes do not spin',
  statement:
    'A node does not repeat a request to another node without a pause while no log changes. Nor does a client repeat a lookup.',
  source: 'Kafka documentation, replica.fetch.backoff.ms and retry.backoff.ms',
  kind: 'liveness',
  initial: () => new Map(),
  on: {
    ...{ Tick: restart, BatchAppended: restart, LogTruncated: restart },
    Request(counts, { request: { client, server, api, connection }, isFromClient }) {
      // A snapshot may be fetched in many small pieces.
      if (isFromClient ? !lookups.includes(api) : api === apis.fetchSnapshot) return
      const link = (isFromClient ? -1 - connection : client * 1024 + server) * 1024 + api.key
      const count = (counts.get(link) ?? 0) + 1
      counts.set(link, count)
      return (
        count <= REQUESTS_MAX ||
        `${isFromClient ? 'a client on ' : ''}node ${client} sent ${count} ${api.name} requests to node ${server} within 250 ms, and no log changed`
      )
    },
  },
}
