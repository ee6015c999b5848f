/** Admin calls to the leader of a partition: describing its producers, and aborting a hanging transaction (KIP-664). */

import { apis } from '../../protocol/apis.ts'
import { errorCode, isRetriable } from '../../protocol/errors.ts'
import type { Decoded, Message } from '../../protocol/schema.ts'
import { describeTopics } from '../admin.ts'
import { type ApiCall, askApi } from '../api-call.ts'
import { afterIndefinite, clientFailure, type Failure, failureOfCode, type Outcome } from '../outcomes.ts'
import { type Services, wantedUntilUs } from '../services.ts'
import type { TopicPartition } from '../topic-partition.ts'

/** The state of one producer in a partition. */
export interface ActiveProducer {
  readonly producerId: number
  readonly producerEpoch: number
  /** −1 if the producer has written no record in this epoch. */
  readonly lastSequence: number
  /** In ms since the Unix epoch. */
  readonly lastTimestampMs: number
  /** The epoch of the coordinator that wrote the last marker, or −1. */
  readonly coordinatorEpoch: number
  /** The first offset of the producer's open transaction, if it has one. */
  readonly transactionStartOffset: number | undefined
}

/** An open transaction in one partition. */
export interface HangingTransaction extends TopicPartition {
  /** Its `transactionStartOffset`, from `describeProducers`. */
  readonly startOffset: number
}

/** See `Client.describeProducers`. */
export async function describeProducers(
  services: Services,
  place: TopicPartition,
): Promise<Outcome<readonly ActiveProducer[]>> {
  const { topic, partition } = place
  const described = await describeTopics(services, [topic])
  if (described.kind === 'failed') return described
  const count = described.value[0]?.partitions.length ?? 0
  if (!Number.isInteger(partition) || partition < 0 || partition >= count) {
    return clientFailure('definite', 'INVALID_PARTITION', `${topic} has partitions 0 to ${count - 1}, not ${partition}`)
  }
  const outcome = await callLeader(services, place, {
    action: 'describing the producers',
    api: apis.describeProducers,
    body: { topics: [{ name: topic, partitionIndexes: [partition] }] },
    codeOf: ({ topics }) => topics[0]?.partitions[0]?.errorCode,
  })
  if (outcome.kind === 'failed') return outcome
  const value = outcome.value.topics[0]!.partitions[0]!.activeProducers.map(
    ({ lastTimestamp, currentTxnStartOffset, ...rest }) => ({
      ...rest,
      lastTimestampMs: lastTimestamp,
      transactionStartOffset: currentTxnStartOffset < 0 ? undefined : currentTxnStartOffset,
    }),
  )
  return { kind: 'ok', value: value.sort((a, b) => a.producerId - b.producerId) }
}

/** See `Client.abortTransaction`. */
export async function abortTransaction(services: Services, hanging: HangingTransaction): Promise<Outcome<undefined>> {
  const { topic, partition, startOffset } = hanging
  const described = await describeProducers(services, hanging)
  if (described.kind === 'failed') return { ...described, certainty: 'definite' }
  const open = described.value.filter(({ transactionStartOffset }) => transactionStartOffset !== undefined)
  const producer = open.find(({ transactionStartOffset }) => transactionStartOffset === startOffset)
  if (producer === undefined) {
    const starts = open.map(({ transactionStartOffset }) => transactionStartOffset).join(', ')
    const others = open.length === 0 ? 'the partition has none' : `its open transactions start at ${starts}`
    const message = `no open transaction starts at offset ${startOffset} of ${topic}-${partition}; ${others}`
    return clientFailure('definite', 'NO_SUCH_TRANSACTION', message)
  }
  const { producerId, producerEpoch, coordinatorEpoch } = producer
  const marker = {
    producerId,
    producerEpoch,
    transactionResult: false,
    topics: [{ name: topic, partitionIndexes: [partition] }],
    coordinatorEpoch: Math.max(0, coordinatorEpoch),
  }
  const outcome = await callLeader(services, hanging, {
    action: 'aborting a transaction',
    api: apis.writeTxnMarkers,
    body: { markers: [marker] },
    codeOf: ({ markers }) => markers[0]?.topics[0]?.partitions[0]?.errorCode,
  })
  return outcome.kind === 'failed' ? outcome : { kind: 'ok', value: undefined }
}

interface LeaderCall<Request extends Message, Response extends Message>
  extends Pick<ApiCall<Request, Response>, 'api' | 'body'> {
  readonly action: string
  /** The partition's error code. Undefined if the response omits the partition. */
  readonly codeOf: (response: Decoded<Response>) => number | undefined
}

/** Refreshes the metadata before each attempt. */
function callLeader<Request extends Message, Response extends Message>(
  services: Services,
  { topic, partition }: TopicPartition,
  { action, api, body, codeOf }: LeaderCall<Request, Response>,
): Promise<Outcome<Decoded<Response>>> {
  const { world, metadata, refresher } = services
  const leader = (): number => metadata.leaderOf(topic, partition)
  const codeIn = (response: Decoded<Response>): number => codeOf(response) ?? errorCode.UNKNOWN_SERVER_ERROR
  const findNode = (found: (problem: string | Failure | undefined) => void): void => {
    metadata.want(topic, wantedUntilUs(services, world.clock.monotonicUs()))
    refresher.refresh((refused) =>
      found(refused ?? metadata.denialOf(topic) ?? (leader() < 0 ? `${topic}-${partition} has no leader` : undefined)),
    )
  }
  const isFinal = (response: Decoded<Response>): boolean => !isRetriable(codeIn(response))
  return askApi(services, { api, body, findNode, pickNode: leader, isFinal }, (response, isUnknown) => {
    if (codeIn(response) === errorCode.NONE) return { kind: 'ok', value: response }
    const refused = failureOfCode(codeIn(response), `${action} of ${topic}-${partition}`, null)
    return isUnknown ? afterIndefinite(refused) : refused
  })
}
