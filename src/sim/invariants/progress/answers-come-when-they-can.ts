import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { batchBytes, LOG_OVERHEAD } from '../../../protocol/record-batch.ts'
import type { AtReplica, FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import type { Replica } from '../../model/nodes/node.ts'
import { innerCheck, type Outcome } from '../invariant.ts'

/** More syncs than the quorum makes between two of its events, with slow ones counted several times. */
const QUORUM_SYNCS = 15
/** The number of pending requests to remember. A request whose connection broke never gets a response. */
const PENDING_MAX = 512
const FLUSHES_MAX = 32
const ACKS_LEADER = 1

interface State {
  /**
   * When the broker began to handle each request and when its response was ready, by client, API and correlation id. Two
   * connections may share all three, and trace events do not say which is which, so such an entry has no start.
   */
  readonly pending: Map<string, { readonly beganUs?: number; doneUs?: number }>
  /** When something last changed that may complete a delayed operation, by directory. */
  readonly changedUs: Map<string, number>
  /** The flushes of each log since it was last truncated or loaded. */
  readonly flushes: Map<string, { readonly endOffset: number; readonly atUs: number }[]>
  /** When the leader of each log last began to ask a coordinator about a transaction. */
  readonly verifyingUs: Map<string, number>
  /** When the cleaner last replaced segments of each log. */
  readonly cleanedUs: Map<string, number>
  /** When another thread last finished decompressing a batch for each log. */
  readonly decompressedUs: Map<string, number>
  imageUs: number
}

function changed({ changedUs }: State, { replica }: AtReplica, { nowUs }: Model): void {
  changedUs.set(replica.name, nowUs)
}

function appended(state: State, fact: FactOf<'BatchAppended'>, model: Model): void {
  changed(state, fact, model)
  // The first batch of a new log: earlier flushes were those of a deleted topic with the same name.
  if (fact.batch.header.baseOffset === 0) state.flushes.delete(fact.replica.name)
}

function shortened(state: State, fact: AtReplica, model: Model): void {
  changed(state, fact, model)
  state.flushes.delete(fact.replica.name)
}

function quorumChanged({ changedUs }: State, _fact: unknown, { nowUs }: Model): void {
  changedUs.set(METADATA_DIRECTORY, nowUs)
}

export const answersComeWhenTheyCan = innerCheck<State>('L2 answers come when they can', {
  statement:
    'A delayed fetch or produce completes as soon as its condition holds. Neither waits for records or replicas longer than it allows.',
  source: 'Kafka’s DelayedOperationPurgatory',
  scope: 'node',
  initial: () => ({
    pending: new Map(),
    changedUs: new Map(),
    flushes: new Map(),
    verifyingUs: new Map(),
    cleanedUs: new Map(),
    decompressedUs: new Map(),
    imageUs: 0,
  }),
  on: {
    ...{ BatchAppended: appended, HighWatermarkMoved: changed, ReplicaRoleChanged: changed },
    ...{ LogStartMoved: changed, LogTruncated: shortened, LogLoaded: shortened, IsrAdopted: changed },
    ...{ QuorumRoleChanged: quorumChanged, VotePersisted: quorumChanged, MetadataCommitted: quorumChanged },
    ...{ SnapshotWritten: quorumChanged, SnapshotLoaded: quorumChanged },
    LogFlushed(state, fact, model) {
      const { replica, endOffset } = fact
      changed(state, fact, model)
      const flushes = state.flushes.get(replica.name) ?? []
      if (!replica.isMetadata)
        state.flushes.set(replica.name, [...flushes.slice(-FLUSHES_MAX), { endOffset, atUs: model.nowUs }])
    },
    StateEntered({ verifyingUs }, { state, partition = '' }, { nowUs }) {
      if (state === 'verifying-transaction') verifyingUs.set(partition, nowUs)
    },
    SegmentsCleaned: ({ cleanedUs }, { replica }, { nowUs }) => void cleanedUs.set(replica.name, nowUs),
    BatchDecompressed: ({ decompressedUs }, { partition }, { nowUs }) => void decompressedUs.set(partition, nowUs),
    ImageApplied: (state, _, { nowUs }) => void Object.assign(state, { imageUs: nowUs }),
    BrokerStarting: ({ pending }) => pending.clear(),
    // A broker that stops completes what still waits.
    BrokerStopping: ({ pending }) => pending.clear(),
    RequestStarted({ pending }, { node, api, clientId, correlationId }, model) {
      if ((api !== apis.fetch.key && api !== apis.produce.key) || !model.node(node).isServing) return
      if (pending.size >= PENDING_MAX) pending.delete(pending.keys().next().value!)
      const key = `${clientId}/${api}/${correlationId}`
      pending.set(key, pending.has(key) ? {} : { beganUs: model.nowUs })
    },
    RequestAnswered({ pending }, { api, clientId, correlationId }, { nowUs }) {
      if (api !== apis.fetch.key && api !== apis.produce.key) return
      const times = pending.get(`${clientId}/${api}/${correlationId}`)
      if (times !== undefined) times.doneUs = nowUs
    },
    ProduceResponse: checkResponse,
    FetchResponse: checkResponse,
  },
})

type Response = FactOf<'ProduceResponse' | 'FetchResponse'>

function checkResponse(state: State, response: Response, model: Model): Outcome {
  const { pending, changedUs, imageUs } = state
  const { api, clientId, correlationId } = response.request
  const key = `${clientId}/${api.key}/${correlationId}`
  const { beganUs, doneUs } = pending.get(key) ?? {}
  const node = model.node(response.node)
  if (beganUs === undefined) return undefined
  pending.delete(key)
  if (doneUs === undefined || doneUs - beganUs <= node.momentUs || node.quietSinceUs() > beganUs) return undefined
  const completed = completedByCondition(response, model)
  const allowedUs = Math.max(allowedMs(state, response, model, beganUs), 0) * 1000
  if (completed === undefined && doneUs - beganUs <= allowedUs + node.momentUs) return true
  const partitions = partitionsOf(response, model)
  const isVerified = (name: string) => (state.verifyingUs.get(name) ?? -1) >= beganUs
  // No event marks the end of a verification, and a retry that has passed it appends nothing.
  if (response.type === 'ProduceResponse' && partitions.some(isVerified)) return undefined
  // A read begins again if the cleaner replaces its segment.
  const wasCleaned = (name: string) => (state.cleanedUs.get(name) ?? -1) >= beganUs
  if (response.type === 'FetchResponse' && partitions.some(wasCleaned)) return undefined
  const [partition] = partitions
  const where = partition === undefined ? {} : { partition }
  // The quorum handles one event at a time, and some of them wait for the disk.
  const momentUs = node.momentUs + (partition === METADATA_DIRECTORY ? QUORUM_SYNCS * node.options.syncUs : 0)
  const readyUs = (name: string, at: number) =>
    flushedUs(state, response, node.replicas.get(name), at) ?? changedUs.get(name) ?? 0
  const decompressedUs =
    response.type === 'ProduceResponse' ? partitions.map((name) => state.decompressedUs.get(name) ?? 0) : []
  const lateUs = doneUs - Math.max(beganUs, imageUs, ...decompressedUs, ...partitions.map(readyUs))
  const heldMs = Math.round((doneUs - beganUs) / 1000)
  // Nothing wakes a follower's fetch when the throttled rate has fallen.
  const isThrottled = (name: string) =>
    node.replicas.get(name)?.recentConfigs.some((each) => each.leaderThrottled !== '')
  const mayWait = () => !response.isFromClient && partition !== METADATA_DIRECTORY && partitions.some(isThrottled)
  if (completed !== undefined && lateUs > momentUs && !mayWait()) {
    const message = `${completed} completed after ${heldMs} ms, but could have completed ${Math.round(lateUs / 1000)} ms earlier, at the last change to ${partitions.join(', ')}`
    return { message, ...where }
  }
  if (doneUs - beganUs <= allowedUs + momentUs) return true
  return {
    message: `a ${api.name.toLowerCase()} that may wait for ${allowedUs / 1000} ms was held for ${heldMs} ms`,
    ...where,
  }
}

/** The timeout of a produce begins only after its batches have been decompressed, verified and flushed. */
function allowedMs({ decompressedUs }: State, response: Response, model: Model, beganUs: number): number {
  if (response.type === 'FetchResponse') return response.request.body.maxWaitMs
  const { timeoutMs, transactionalId } = response.request.body
  const isDelayed = (name: string) =>
    (decompressedUs.get(name) ?? -1) >= beganUs ||
    model
      .node(response.node)
      .replicas.get(name)
      ?.recentConfigs.some(({ flushMessages }) => flushMessages === 1) !== false
  return transactionalId !== null || partitionsOf(response, model).some(isDelayed) ? Infinity : timeoutMs
}

/** With acks=1, a batch waits only for the first flush that covers it. `at` is the position of its partition in the response. */
function flushedUs(
  { flushes }: State,
  response: Response,
  replica: Replica | undefined,
  at: number,
): number | undefined {
  if (response.type !== 'ProduceResponse' || response.request.body.acks !== ACKS_LEADER) return undefined
  const { baseOffset } = response.body.responses.flatMap(({ partitionResponses }) => partitionResponses)[at]!
  return replica?.flushesFirst
    ? flushes.get(replica.name)?.find(({ endOffset }) => endOffset > baseOffset)?.atUs
    : undefined
}

function partitionsOf(response: Response, { topicNames }: Model): readonly string[] {
  const names: string[] = []
  for (const one of response.body.responses) {
    const topic =
      ('name' in one ? one.name : one.topic) || (topicNames.get(one.topicId) ?? METADATA_DIRECTORY.slice(0, -2))
    if ('name' in one) for (const { index } of one.partitionResponses) names.push(`${topic}-${index}`)
    else for (const { partitionIndex } of one.partitions) names.push(`${topic}-${partitionIndex}`)
  }
  return names
}

/** Describes an operation that completed because of its condition. Returns undefined if it may have timed out. */
function completedByCondition(response: Response, model: Model): string | undefined {
  if (response.type === 'ProduceResponse') {
    const isAcknowledged = response.body.responses.every(({ partitionResponses }) =>
      partitionResponses.every((one) => one.errorCode === errorCode.NONE),
    )
    return isAcknowledged ? 'a produce whose records are acknowledged' : undefined
  }
  const { minBytes, maxBytes, topics } = response.request.body
  let bytes = 0
  for (const { topic, topicId, partitions } of response.body.responses) {
    const requested = topics.find((one) => one.topic === topic && one.topicId === topicId)?.partitions
    for (const { partitionIndex, errorCode: code, divergingEpoch, records } of partitions) {
      // A fetch is woken when the replica of a deleted topic is removed. It may time out before that, and see the deletion.
      if (code !== errorCode.NONE && model.node(response.node).isAboutToRemove(topicId, partitionIndex)) continue
      if (code !== errorCode.NONE) return 'a fetch that returns an error'
      if (divergingEpoch.endOffset >= 0) return 'a fetch with a diverging epoch'
      bytes += countedBytes(
        records,
        requested?.find(({ partition }) => partition === partitionIndex)?.partitionMaxBytes,
      )
    }
  }
  return bytes > 0 && bytes >= Math.min(minBytes, maxBytes) ? 'a fetch with enough records available' : undefined
}

/**
 * As in Kafka, a partition counts towards `minBytes` only up to its limit, which a first batch may exceed. An incremental
 * fetch may not repeat the limit.
 */
function countedBytes(records: Uint8Array | null, limit = 1): number {
  if (records === null || records.length < LOG_OVERHEAD) return records?.length ?? 0
  return batchBytes(records, 0) === records.length ? Math.min(records.length, limit) : records.length
}
