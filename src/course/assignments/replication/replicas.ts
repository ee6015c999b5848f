/**
 * Three brokers and an adversary. As soon as a member of the ISR lacks an acknowledged order, the adversary kills the other
 * brokers, so that this member is elected and the order is really lost.
 */

import { inBoth } from '../../../lab/bilingual.ts'
import { asSubject } from '../../../lab/explanations/particles.ts'
import type { StoredRecord } from '../../../lab/recording/batch-content.ts'
import { recordsOf } from '../../../lab/recording/picture.ts'
import { type Settings, TOPIC } from '../../../lab/scenes/scene.ts'
import { apis } from '../../../protocol/apis.ts'
import { ELECTION_TYPE } from '../../../protocol/constants.ts'
import type { Attempt } from '../../engine/attempt.ts'
import { Failure } from '../../engine/failure.ts'
import { type Receipt, Requests } from '../../engine/requests.ts'
import { sceneOf } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'

export const LAG_MS = 2500

export class Replicas {
  readonly trial: Trial
  readonly requests: Requests
  /** The first leader, and its followers in the order in which the controller would elect them. */
  readonly line: readonly [number, number, number]
  /** The number of orders in a batch. */
  readonly records: number
  /** By the list of batches, which is replaced when a log changes. */
  readonly #logs = new WeakMap<object, readonly StoredRecord[]>()

  private constructor(trial: Trial, records: number) {
    this.records = records
    this.trial = trial
    this.requests = new Requests(trial)
    this.line = trial.picture.isr as [number, number, number]
    trial.guard = () => this.#findLoss()
  }

  /** Followers copy one batch with each fetch, so they pass through every offset. */
  static async start(attempt: Attempt, records = 1, more: Settings = {}): Promise<Replicas> {
    const settings = {
      'replica.lag.time.max.ms': String(LAG_MS),
      'replica.fetch.max.bytes': '1',
      'replica.fetch.backoff.ms': '100',
      ...more,
    }
    return new Replicas(await Trial.start(attempt, sceneOf(3, { settings, consumers: [] })), records)
  }

  /** Writes an order, and lets the followers' next fetches reach the leader. */
  async write(): Promise<void> {
    await this.requests.write(this.requests.orders(this.records))
    await this.trial.wait(60)
  }

  /** Sends an order, and returns in the instant in which `copier` appends it. */
  async sendUntilOn(leader: number, copier: number): Promise<Receipt> {
    const orders = this.requests.orders(this.records)
    const receipt = this.requests.send(leader, orders)
    await this.trial.expect(
      () => this.#logOf(copier).at(-1)?.value === orders.at(-1)!.value,
      inBoth(`Broker ${copier} gets no more orders.`, `브로커 ${copier}에 주문이 더 이상 들어오지 않습니다.`),
    )
    return receipt
  }

  async expectAcknowledged(receipt: Receipt): Promise<void> {
    await this.trial.expect(
      () => receipt.offset !== undefined,
      inBoth(
        'The whole ISR has an order, but it is never acknowledged.',
        'ISR 전체가 가진 주문인데도 ack가 오지 않습니다.',
      ),
    )
  }

  async expectLeader(node: number): Promise<void> {
    await this.trial.expect(
      () => this.trial.picture.replicas.get(node)?.role === 'leader',
      inBoth(`Broker ${node} does not take over.`, `브로커 ${asSubject(node)} 리더를 이어받지 못합니다.`),
    )
  }

  /** Makes a member of the ISR the preferred leader and elects it, as an operator would. */
  async handOver(node: number): Promise<void> {
    const replicas = [node, ...this.line.filter((id) => id !== node)]
    const order = { topics: [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }], timeoutMs: LAG_MS }
    const election = {
      electionType: ELECTION_TYPE.preferred,
      topicPartitions: [{ topic: TOPIC, partitions: [0] }],
      timeoutMs: LAG_MS,
    }
    this.requests.call(node, apis.alterPartitionReassignments, order, () =>
      this.requests.call(node, apis.electLeaders, election, () => undefined),
    )
    await this.expectLeader(node)
  }

  async expectOutOfSync(node: number, withinMs = 2 * LAG_MS): Promise<void> {
    await this.trial.expect(
      () => !this.trial.picture.isr.includes(node),
      inBoth(
        `Broker ${node} cannot keep up, but stays in the ISR, so every order has to wait for it.`,
        `브로커 ${asSubject(node)} 따라오지 못하는데도 ISR에 남아 있어 모든 주문이 기다립니다.`,
      ),
      withinMs,
    )
  }

  /** Ends all faults. Every broker must return to the ISR with the leader's log, and the shop must be able to write. */
  async recover(): Promise<void> {
    const { trial } = this
    trial.heal()
    await trial.wait(100)
    const straggler = () => this.line.find((node) => !this.#isBack(node))
    // An ISR change or an election may have been under way when the faults ended.
    for (const settleMs of [300, 100]) {
      if (!(await trial.until(() => straggler() === undefined))) {
        const what = inBoth(
          `All faults are over, but broker ${straggler()} never gets back into the ISR with the leader’s log.`,
          `장애가 모두 끝났는데도 브로커 ${asSubject(straggler()!)} 리더와 같은 로그를 갖고 ISR로 돌아오지 못합니다.`,
        )
        throw new Failure(what, 'timid')
      }
      await trial.wait(settleMs)
    }
    await this.write()
  }

  #isBack(node: number): boolean {
    const { isr, leader, nodes } = this.trial.picture
    const own = this.#logOf(node)
    const leading = this.#logOf(leader)
    if (!isr.includes(node) || nodes.get(node) !== 'ready' || own.length !== leading.length) return false
    return own.every(({ value }, offset) => value === leading[offset]!.value)
  }

  /** Indexed by offset. */
  #logOf(node: number): readonly StoredRecord[] {
    const replica = this.trial.picture.replicas.get(node)
    if (replica === undefined) return []
    if (!this.#logs.has(replica.batches)) this.#logs.set(replica.batches, recordsOf(replica))
    return this.#logs.get(replica.batches)!
  }

  #findLoss(): (() => Promise<Failure>) | undefined {
    const { isr, nodes } = this.trial.picture
    for (const node of isr.filter((id) => nodes.get(id) === 'ready')) {
      const log = this.#logOf(node)
      const missing = this.requests.acknowledged.find(({ offset, value }) => log[offset]?.value !== value)
      if (missing !== undefined) return () => this.#elect(node, missing)
    }
    return undefined
  }

  async #elect(node: number, { value, offset }: Requests['acknowledged'][number]): Promise<Failure> {
    const { trial } = this
    const what = inBoth(
      `${value} was acknowledged at offset ${offset}, and now it is gone. Broker ${node} was in the ISR without it, and took over when the others died.`,
      `오프셋 ${offset}에서 ack를 받은 ${value} 주문이 사라졌습니다. 브로커 ${asSubject(node)} 이 주문 없이 ISR에 있다가, 다른 브로커들이 죽자 리더가 되었습니다.`,
    )
    const culprit = new Failure(what, 'bold').culprit(trial.attempt.calls)
    for (const other of this.line.filter((id) => id !== node && trial.picture.nodes.get(id) !== 'down')) {
      trial.cut(other, node, 'block')
      trial.kill(other)
    }
    await this.expectLeader(node)
    return new Failure(what, culprit)
  }
}
