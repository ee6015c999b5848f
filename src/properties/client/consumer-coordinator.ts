/** The coordinator of a member of the consumer protocol (KIP-848). Its rivals revoke their partitions at once. */

import { MEMBER_EPOCH } from '../../protocol/constants.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { ensure } from '../harness/property.ts'
import { listed } from '../harness/words.ts'
import type { Arrival, RequestOf, ResponseOf } from './brokers.ts'
import type { Cluster } from './cluster.ts'
import { GroupCoordinator, HEARTBEAT_MS } from './group-coordinator.ts'

type Heartbeat = RequestOf<'consumerGroupHeartbeat'>

export class ConsumerCoordinator extends GroupCoordinator {
  readonly struck = Array<'consumerGroupHeartbeat'>(4).fill('consumerGroupHeartbeat')
  readonly options = { protocol: 'consumer' } as const
  #previousEpoch = 0
  #needsEpoch = false
  #revoking: readonly string[] = []

  constructor(cluster: Cluster, note: (text: string) => void) {
    super(cluster, note)
    // The protocol cannot tell the partitions in an abandoned heartbeat from the current ones.
    cluster.brokers.servesAbandoned = false
    cluster.serve({ consumerGroupHeartbeat: (request, arrival) => this.#heartbeat(request, arrival) })
  }

  get isSettled(): boolean {
    return !this.#needsEpoch && this.#revoking.length === 0 && String(this.assigned) === String(this.dueOf(() => true))
  }

  override rebalance(rivals: number, index: number): void {
    super.rebalance(rivals, index)
    this.#needsEpoch = true
  }

  override remove(): void {
    super.remove()
    this.#revoking = []
    this.#needsEpoch = true
  }

  protected checkCommitter(memberId: string, epoch: number): number {
    if (memberId !== this.memberId) return errorCode.UNKNOWN_MEMBER_ID
    return epoch === this.generation ? 0 : errorCode.STALE_MEMBER_EPOCH
  }

  #heartbeat(request: Heartbeat, arrival: Arrival): ResponseOf<'consumerGroupHeartbeat'> {
    const { memberId, memberEpoch, instanceId, topicPartitions, rebalanceTimeoutMs, subscribedTopicNames } = request
    const owned = topicPartitions?.flatMap(({ topicId, partitions }) =>
      partitions.map((index) => `${this.cluster.topicOf('', topicId).name}-${index}`),
    )
    const isFull = rebalanceTimeoutMs > 0 && subscribedTopicNames !== null && owned !== undefined
    ensure(memberEpoch !== MEMBER_EPOCH.join || (isFull && owned.length === 0), 'a heartbeat that joins is invalid')
    ensure(
      memberEpoch >= 0 || (memberEpoch === MEMBER_EPOCH.away) === (instanceId !== null),
      `it leaves with epoch ${memberEpoch}`,
    )
    const code = this.refusal(arrival) || this.#check(request, owned)
    const what = `the member's heartbeat with epoch ${memberEpoch}${owned ? `, in which it owns ${listed(owned, 'nothing')},` : ''}`
    if (code !== arrival.code) this.note(`${what} fails with ${errorName(code)}`)
    if (code === 0 && (memberEpoch < 0 || memberId !== this.memberId)) this.remove()
    if (code !== 0 || memberEpoch < 0)
      return { throttleTimeMs: 0, errorCode: code, memberEpoch: code ? 0 : memberEpoch, heartbeatIntervalMs: 0 }
    Object.assign(this, { memberId, heardMs: this.cluster.nowMs })
    const before = String(this.assigned)
    if (!this.isSettled) this.#reconcile(owned)
    const response = {
      throttleTimeMs: 0,
      errorCode: 0,
      memberId,
      memberEpoch: this.generation,
      heartbeatIntervalMs: HEARTBEAT_MS,
    }
    if (!isFull && before === String(this.assigned)) return response
    this.note(`${what} gets epoch ${this.generation} and ${listed(this.assigned, 'no partition')}`)
    const topics = [...this.cluster.topics.values()].map(({ name, id: topicId, logs }) => ({
      topicId,
      partitions: [...logs.keys()].filter((index) => this.assigned.includes(`${name}-${index}`)),
    }))
    return { ...response, assignment: { topicPartitions: topics.filter(({ partitions }) => partitions.length > 0) } }
  }

  #check({ memberId, memberEpoch, instanceId }: Heartbeat, owned: readonly string[] | undefined): number {
    const isTaken = instanceId !== null && this.memberId !== undefined && this.memberId !== memberId
    if (memberEpoch === MEMBER_EPOCH.join) return isTaken ? errorCode.UNRELEASED_INSTANCE_ID : 0
    if (memberId !== this.memberId) return isTaken ? errorCode.FENCED_INSTANCE_ID : errorCode.UNKNOWN_MEMBER_ID
    const hasMissedResponse =
      memberEpoch === this.#previousEpoch && owned?.every((name) => this.assigned.includes(name))
    return memberEpoch < 0 || memberEpoch === this.generation || hasMissedResponse ? 0 : errorCode.FENCED_MEMBER_EPOCH
  }

  #reconcile(owned: readonly string[] | undefined): void {
    const mayOwn = (name: string) => owned?.includes(name) ?? true
    if (this.#revoking.some(mayOwn)) return
    const due = this.dueOf(() => true)
    this.#revoking = this.assigned.filter((name) => !due.includes(name))
    this.#needsEpoch = this.#revoking.some(mayOwn)
    if (this.#needsEpoch) {
      this.assigned = this.assigned.filter((name) => due.includes(name))
      return
    }
    this.#revoking = []
    this.#previousEpoch = this.generation++
    this.assigned = due
    this.giveToRivals(this.allBut(due))
  }
}
