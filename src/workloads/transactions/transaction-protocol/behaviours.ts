/** The kinds of operation. Most run one transaction, and add what retries, zombies and late requests do to it. */

import type { TopicPartition } from '../../../client/topic-partition.ts'
import { apis } from '../../../protocol/apis.ts'
import { COORDINATOR_KEY_TYPE } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { PlannedTransaction } from '../../workload.ts'
import type { Request } from './cluster-view.ts'
import { fetchFrom, repeatedMarker } from './markers.ts'
import type { RawProducer } from './raw-producer.ts'
import {
  addOffsets,
  addPartition,
  commitOffset,
  endTransaction,
  GROUP_ID,
  initProducerId,
  type Result,
  type Sender,
  someOffset,
} from './requests.ts'

/** Far from every producer id and epoch that a run gives out. */
const UNUSED = { producerIds: 1_000_000, epochs: 10_000 } as const

export interface Step {
  readonly producer: RawProducer
  readonly transaction: PlannedTransaction
  /** The partitions of the transaction. The first is the one that misbehaviour affects. */
  readonly targets: readonly [TopicPartition, ...TopicPartition[]]
}

export const behaviours: Readonly<Record<string, (step: Step) => Promise<void>>> = {
  transact: (step) => transact(step),

  /** Runs up to three transactions without a pause, so that any request may meet the completion of the previous one. */
  async 'back-to-back'(step) {
    const { producer, transaction, targets } = step
    const { cluster } = producer
    for (let left = cluster.pick(1, 2, 3); left > 0 && producer.isReady; left--) {
      await cluster.pick<() => unknown>(
        () => undefined,
        () => writeAll(step),
        () => sendOffset(producer, targets[0]),
        () => producer.renew(transaction),
      )()
      await producer.end(cluster.pick(true, false) && producer.isReady)
    }
  },

  /** Sends requests of its next transaction behind EndTxn, without waiting for the response. Only version 2 can tell them apart. */
  async pipeline(step) {
    const { producer, transaction } = step
    const { sender } = producer
    if (!sender.isVersion2) return transact(step)
    await writeAll(step)
    const ending = producer.end(transaction.end === 'commit' && producer.isReady)
    const next = { ...sender, producerEpoch: sender.producerEpoch + 1 }
    const results = await Promise.all([someRequest(step, next)(), someRequest(step, next)()])
    await ending
    if (results.some((result) => result?.errorCode === errorCode.NONE)) producer.isReady = false
  },

  /** Starts as a new instance. */
  async restart(step) {
    await step.producer.init(step.transaction, true)
    await transact(step)
  },

  /** Starts as a new instance while a transaction is open, which the coordinator must abort first. */
  async 'restart-midway'(step) {
    await writeAll(step)
    await step.producer.init(step.transaction, true)
    await transact(step)
  },

  /** Gets the next epoch and runs a transaction, and retries every request of both. */
  async 'lose-responses'(step) {
    const { producer, transaction } = step
    producer.losesResponses = true
    await producer.init(transaction, false)
    await transact(step)
    producer.losesResponses = false
  },

  /** Reads what the leader knows during the transaction and after it. */
  inspect: (step) => transact(step, () => inspect(step)),

  'repeat-requests': (step) =>
    transact(step, async () => {
      await Promise.all([step.producer.repeat(), step.producer.repeat()])
    }),

  'repeat-markers': repeatMarkers,

  /** The first of two pipelined batches is lost, and both are retried. */
  async 'skip-batch'(step) {
    const { producer, targets } = step
    await producer.add(targets[0])
    await producer.send(producer.batch(targets[0], 1))
    await producer.write(targets[0])
    await transact(step)
  },

  /** The first of two batches arrives before its partition is added (in version 2: not at all), and both are retried. */
  async 'write-unadded'(step) {
    const { producer, targets } = step
    if (!producer.sender.isVersion2) await producer.batch(targets[0])()
    await producer.add(targets[0])
    await producer.send(producer.batch(targets[0], 1))
    await producer.write(targets[0])
    await transact(step)
  },

  /** Ends the transaction while its batches are in flight. */
  async 'end-early'({ producer, targets, transaction }) {
    for (const target of targets) await producer.add(target)
    const inFlight = targets.map((target) => producer.batch(target)('side'))
    await producer.cluster.pause(producer.cluster.pick(0.2, 2, 10, 30))
    await producer.end(transaction.end === 'commit')
    await Promise.all(inFlight)
    // In the old protocol, it does not know its next sequence numbers.
    if (!producer.sender.isVersion2) producer.isReady = false
  },

  'commit-offsets': commitOffsets,

  /** Sends requests with a wrong transactional id, producer id or epoch. */
  forge: (step) => transact(step, () => forge(step)),
}

/** `interfere` runs once while the transaction is open, and once after it. */
async function transact(step: Step, interfere?: () => Promise<void>): Promise<void> {
  await writeAll(step)
  await interfere?.()
  await finish(step)
  await interfere?.()
}

async function writeAll({ producer, targets }: Step): Promise<void> {
  for (const target of targets) {
    if (producer.isReady) await producer.add(target)
    if (producer.isReady) await producer.write(target)
  }
}

async function sendOffset(producer: RawProducer, target: TopicPartition): Promise<void> {
  const { cluster, sender } = producer
  if (!sender.isVersion2) await producer.require(addOffsets(cluster, sender))
  await producer.require(commitOffset(cluster, sender, target, false))
}

/** A producer that has had an error aborts. */
async function finish({ producer, transaction: { pauseMs, end } }: Step): Promise<void> {
  if (pauseMs > 0) await producer.cluster.pause(pauseMs)
  if (end === 'abandon') producer.isReady = false
  else await producer.end(end === 'commit' && producer.isReady)
}

/** Runs two transactions, and repeats the marker of the first before, during or after the second. */
async function repeatMarkers(step: Step): Promise<void> {
  const { producer } = step
  const { cluster } = producer
  await transact(step)
  const marker = producer.lastWrite && (await repeatedMarker(cluster, producer.lastWrite))
  if (marker === undefined) return
  const repeat = async (): Promise<void> => {
    if (cluster.below(4) > 0) await marker('side')
  }
  await repeat()
  await transact(step, repeat)
}

/** Another client commits and reads the same offset meanwhile. */
async function commitOffsets(step: Step): Promise<void> {
  const { producer, targets } = step
  const { cluster, sender } = producer
  const { topic, partition } = targets[0]
  const group = { keyType: COORDINATOR_KEY_TYPE.group, key: GROUP_ID } as const
  const fetchOffset = () =>
    cluster.request(group, apis.offsetFetch, 7, {
      groupId: GROUP_ID,
      topics: [{ name: topic, partitionIndexes: [partition] }],
      requireStable: cluster.pick(true, false),
    })()
  await sendOffset(producer, targets[0])
  if (cluster.below(3) === 0) await producer.send(commitOffset(cluster, sender, targets[0], true))
  if (cluster.below(2) === 0) {
    await cluster.request(group, apis.offsetCommit, 8, { groupId: GROUP_ID, topics: someOffset(cluster, targets[0]) })()
  }
  await fetchOffset()
  await finish(step)
  await cluster.pause(cluster.pick(1, 20, 60))
  await fetchOffset()
}

async function inspect(step: Step): Promise<void> {
  const { cluster } = step.producer
  const write = step.producer.lastWrite
  if (write === undefined) return
  const topics = [{ name: write.topic, partitionIndexes: [write.partition] }]
  await cluster.pause(cluster.pick(1, 20))
  await cluster.request(write, apis.describeProducers, 0, { topics })()
  await fetchFrom(cluster, write, Math.max(0, write.offset - cluster.below(10)), 'read_committed')
}

async function forge(step: Step): Promise<void> {
  const { cluster, sender } = step.producer
  const wrong = cluster.pick<Partial<Sender>>(
    { transactionalId: 'unknown' },
    { producerId: sender.producerId + UNUSED.producerIds },
    { producerEpoch: (sender.producerEpoch + UNUSED.epochs) % 2 ** 15 },
    { producerEpoch: Math.max(0, sender.producerEpoch - cluster.pick(1, 2)) },
  )
  await someRequest(step, { ...sender, ...wrong })('side')
}

function someRequest({ producer, targets: [target], transaction }: Step, sender: Sender): Request<Result> {
  const { cluster } = producer
  return cluster.pick<() => Request<Result>>(
    () => initProducerId(cluster, sender, transaction.timeoutMs),
    () => endTransaction(cluster, sender, cluster.pick(true, false)),
    () => producer.batch(target, 0, sender),
    () => (sender.isVersion2 ? commitOffset(cluster, sender, target, false) : addPartition(cluster, sender, target)),
  )()
}
