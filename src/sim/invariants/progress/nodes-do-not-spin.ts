import { type Api, apis } from '../../../protocol/apis.ts'
import type { SeenRequest } from '../../facts/wire-tap.ts'
import { innerCheck } from '../invariant.ts'

/** The count starts again with every tick. A retry waits at least 20 ms, and a long poll longer. */
const REQUESTS_MAX = 100

/** Clients send other requests as fast as their applications work. */
const lookups: readonly Api[] = [apis.metadata, apis.findCoordinator, apis.initProducerId]

/** These have listeners of their own, except FetchSnapshot: a snapshot may be fetched in many small pieces. */
const countedElsewhere: readonly Api[] = [apis.envelope, apis.fetch, apis.fetchSnapshot]

/** The requests of each API on each link between nodes, and on each connection of a client. */
type Counts = Map<number | string, number>

const restart = (counts: Counts) => counts.clear()

export const nodesDoNotSpin = innerCheck<Counts>('L8 nodes do not spin', {
  statement:
    'A node does not repeat a request to another node without a pause while no log changes. Nor does a client repeat a lookup.',
  source: 'Kafka documentation, replica.fetch.backoff.ms and retry.backoff.ms',
  initial: () => new Map(),
  on: {
    ...{ Tick: restart, BatchAppended: restart, LogTruncated: restart },
    Request(counts, { request, isFromClient }) {
      const isCounted = isFromClient ? lookups.includes(request.api) : !countedElsewhere.includes(request.api)
      return isCounted ? count(counts, request, isFromClient) : undefined
    },
    // Each forwarded request has its own backoff, and so has each partition of a follower.
    EnvelopeRequest: (counts, { request, body, isFromClient }) =>
      isFromClient ? undefined : count(counts, request, false, body.requestData.join()),
    FetchRequest(
      counts,
      {
        request,
        body: {
          topics: [first],
        },
        isFromClient,
      },
    ) {
      const subject = first && `${first.topicId}/${first.partitions[0]?.partition}`
      return isFromClient ? undefined : count(counts, request, false, subject)
    },
  },
})

/** Requests with different subjects are not repetitions of each other. */
function count(
  counts: Counts,
  { client, server, api, connection }: SeenRequest,
  isFromClient: boolean,
  subject?: string,
) {
  const link = (isFromClient ? -1 - connection : client * 1024 + server) * 1024 + api.key
  const key = subject === undefined ? link : `${link}/${subject}`
  const sent = (counts.get(key) ?? 0) + 1
  counts.set(key, sent)
  return (
    sent <= REQUESTS_MAX ||
    `${isFromClient ? 'a client on ' : ''}node ${client} sent ${sent} ${api.name} requests to node ${server} within 250 ms, and no log changed`
  )
}
