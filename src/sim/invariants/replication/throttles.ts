import { protocolRule } from '../invariant.ts'

/** The rate is an average over eleven samples of a second, of which the last may have just begun. */
const SAMPLES = 11
const WINDOW_US = (SAMPLES - 1) * 1_000_000

interface Sent {
  /** When the fetch was sent and when its response was. The leader read the records in between. */
  readonly fromUs: number
  readonly toUs: number
  readonly bytes: number
}

export const leadersThrottle = protocolRule<{ sent: readonly Sent[] }>('S24 leaders keep their throttle', {
  statement: 'A leader that has exceeded its throttled rate sends no throttled records to a follower outside the ISR.',
  source: 'KIP-73',
  scope: 'process',
  initial: () => ({ sent: [] }),
  FetchResponse: (state, { node: id, request, body, isFromClient }, model) => {
    const node = model.node(id)
    for (const { topicId, partitions } of isFromClient ? [] : body.responses) {
      for (const { partitionIndex, records } of partitions) {
        const replica = records?.length ? model.logs.get(`${topicId}/${partitionIndex}`)?.replicaAt(id) : undefined
        if (!records || !replica?.recentConfigs.every(({ leaderThrottled }) => leaderThrottled === '*')) continue
        const recent = state.sent.filter(({ fromUs }) => !node.mayHaveWaited(fromUs, WINDOW_US))
        state.sent = [...recent, { fromUs: request.atUs, toUs: model.nowUs, bytes: records.length }]
        const { isr, adoptedUs = Infinity } = model.leaderships.of(replica) ?? {}
        if (isr?.includes(request.client) || adoptedUs >= request.atUs) continue
        const bytes = recent.reduce((sum, each) => sum + (each.toUs < request.atUs ? each.bytes : 0), 0)
        const rates = [node.recentImageEnd, node.imageEnd].map((offset) =>
          Number(model.settings.brokerValue(id, 'leader.replication.throttled.rate', offset)),
        )
        const sends = `sends records of ${replica.name} to node ${request.client} after ${bytes} bytes in ${SAMPLES} s`
        return bytes <= Math.max(...rates) * SAMPLES || `${sends}, although its throttled rate is ${rates[1]}`
      }
    }
    return undefined
  },
})
