/**
 * What members of groups have said that they read. It counts from when they ask, whatever becomes of the request: who does not read a
 * partition any more may lose it, whether the coordinator heard of it or not.
 *
 * Members of the new protocol say it in heartbeats, by the ids of topics; those of the classic one when they join, by their names.
 */

import { apis } from '../../../protocol/apis.ts'
import { consumerProtocolSubscription, decodeConsumerProtocol } from '../../../protocol/consumer-protocol.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { JoinGroupRequest, JoinGroupResponse } from '../../../protocol/messages/11-join-group.ts'
import type { SyncGroupRequest, SyncGroupResponse } from '../../../protocol/messages/14-sync-group.ts'
import type { ConsumerGroupHeartbeatRequest } from '../../../protocol/messages/68-consumer-group-heartbeat.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import { type AssignedMember, keysOf } from './assigned-group.ts'
import type { NamedPartition } from './named-partition.ts'

/** Somebody reads these partitions, and no others, in one of its epochs. */
interface Statement {
  /** At most 0: it joins anew, and has nothing of what it had. */
  readonly epoch: number
  /** Keys, or names. */
  readonly owned: ReadonlySet<string>
}

export class Statements {
  /** By member id. */
  readonly #said = new Map<string, Statement[]>()
  /** What a classic member had when it joined a generation, and who has received its assignment; by `member/generation`. */
  readonly #joinedWith = new Map<string, ReadonlySet<string>>()
  readonly #synced = new Set<string>()

  note(request: SeenRequest): void {
    const statement = statementIn(request)
    if (statement === undefined) return
    const { memberId } = request.body as ConsumerGroupHeartbeatRequest | JoinGroupRequest
    const known = this.#said.get(memberId)
    if (known !== undefined) known.push(statement)
    // Who joins for the first time says nothing of what it is given later.
    else this.#said.set(memberId, statement.epoch <= 0 ? [] : [statement])
  }

  noteResponse({ request, body }: SeenResponse): void {
    if (request.api === apis.joinGroup) {
      const { errorCode: code, memberId, generationId } = body as JoinGroupResponse
      const owned = code === errorCode.NONE ? ownedIn(request.body as JoinGroupRequest)?.owned : undefined
      if (owned !== undefined) this.#joinedWith.set(`${memberId}/${generationId}`, owned)
    } else if (request.api === apis.syncGroup && (body as SyncGroupResponse).errorCode === errorCode.NONE) {
      const { memberId, generationId } = request.body as SyncGroupRequest
      this.#synced.add(`${memberId}/${generationId}`)
    }
  }

  /** Whether a classic member joined the generation without the partition, and was never told its assignment. */
  hasNeverHad(memberId: string, generation: number, partition: string): boolean {
    const key = `${memberId}/${generation}`
    return !this.#synced.has(key) && this.#joinedWith.get(key)?.has(partition) === false
  }

  /** Whether a member may have lost the partition, which it had been given in its epoch or the one before. */
  hasGivenUp(
    memberId: string,
    { epoch, previousEpoch }: Pick<AssignedMember, 'epoch' | 'previousEpoch'>,
    { key, name }: NamedPartition,
  ): boolean {
    const said = this.#said.get(memberId) ?? []
    return said.some(
      (one) =>
        (one.epoch <= 0 || one.epoch === epoch || one.epoch === previousEpoch) &&
        !one.owned.has(key) &&
        !one.owned.has(name),
    )
  }
}

function statementIn({ api, body }: SeenRequest): Statement | undefined {
  if (api === apis.consumerGroupHeartbeat) {
    const { memberEpoch: epoch, topicPartitions } = body as ConsumerGroupHeartbeatRequest
    return topicPartitions === null ? undefined : { epoch, owned: keysOf(topicPartitions) }
  }
  if (api !== apis.joinGroup) return undefined
  const join = body as JoinGroupRequest
  // Who has no id yet joins once more with the one that it is given.
  return join.memberId === '' ? undefined : ownedIn(join)
}

function ownedIn({ protocolType, protocols }: JoinGroupRequest): Statement | undefined {
  if (protocolType !== 'consumer' || protocols[0] === undefined) return undefined
  const { ownedPartitions, generationId: epoch } = decodeConsumerProtocol(
    consumerProtocolSubscription,
    protocols[0].metadata,
  )
  const names = ownedPartitions.flatMap(({ topic, partitions }) => partitions.map((each) => `${topic}-${each}`))
  return { epoch, owned: new Set(names) }
}
