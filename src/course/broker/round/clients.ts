/** The clients of a round. Each has its own connections, does one thing at a time, and records it in the history. */

import type { Chooser } from '../../../sim/draws/chooser.ts'
import { Group } from '../checks/group.ts'
import type { Batch } from '../client/batch.ts'
import type { Connection } from '../client/connection.ts'
import { endOf, type Partition } from '../client/partition.ts'
import type { Produced } from '../client/requests.ts'
import type { Traffic } from './traffic.ts'

const SLOW_SECONDS = 0.02

abstract class Client {
  readonly partition: Partition
  protected readonly traffic: Traffic
  protected readonly connections = new Map<object, Connection>()
  protected process: number

  constructor(traffic: Traffic, partition: Partition) {
    this.traffic = traffic
    this.partition = partition
    this.process = traffic.newProcess()
  }
}

export class Producer extends Client {
  /** Set if it is idempotent. It then retries whatever has no response. */
  id: number | undefined
  #epoch = 0
  #sequence = 0

  /** Sends up to five batches without waiting in between. */
  async write(choose: Chooser): Promise<void> {
    const { traffic, partition } = this
    const { history } = traffic
    if (choose.oneIn('epoch', 8)) [this.#epoch, this.#sequence] = [this.#epoch + 1, 0]
    const batches = choose.several('batches', 1, 5, (each) => this.#batch(each))
    // An election may take what only the leader has.
    const acks = traffic.stage < 6 && choose.oneIn('acks', 3) ? 1 : -1
    const value = batches.map(({ name }) => ({ key: partition.name, value: name }))
    // A producer without an id never retries, so its batches must not be doubled either.
    const token = history.invoke(this.process, 'send', { value, acks: acks === 1 ? 1 : 'all', idempotent: true })
    const replies: Produced[] = []
    do {
      const send = (connection: Connection) =>
        batches.slice(replies.length).map((batch) => partition.send(connection, batch, { acks }))
      replies.push(...(await traffic.ask(partition, this.connections, send)))
    } while (this.id !== undefined && replies.length < batches.length)
    if (replies.length < batches.length) {
      history.info(token, 'no response')
      this.process = history.nextProcess(this.process)
      return
    }
    history.ok(
      token,
      value.map((each, index) => ({ ...each, offset: replies[index]!.baseOffset })),
    )
    traffic.completedBy(batches.map(({ name }, index) => [name, replies[index]!.exchange]))
  }

  #batch(choose: Chooser): Batch {
    const count = choose.oneIn('many', 20) ? 150 : choose.upTo('count', 4)
    const keyBytes = 10 + (count > 4 ? 0 : choose.upTo('size', 16_000))
    const producer = this.id !== undefined && {
      producer: { producerId: this.id, producerEpoch: this.#epoch, baseSequence: this.#sequence },
    }
    this.#sequence += count
    return this.partition.batch({ count, keyBytes, isUnusual: choose.oneIn('unusual', 5), ...producer })
  }
}

export class Consumer extends Client {
  position = 0

  constructor(traffic: Traffic, partition: Partition) {
    super(traffic, partition)
    traffic.history.ok(traffic.history.invoke(this.process, 'assign', { value: [partition.name], seekTo: 'beginning' }))
  }

  /** A slow one pauses within its request, and before it reads the response. */
  async poll(partitionMaxBytes: number, isSlow = false): Promise<void> {
    const { traffic, partition } = this
    const { history, cluster } = traffic
    const token = history.invoke(this.process, 'poll', { value: [] })
    const [reply] = await traffic.ask(partition, this.connections, async (connection) => {
      const { sent, bytes } = connection.withhold(() =>
        partition.fetch(connection, this.position, { partitionMaxBytes, maxWaitMs: 100 }),
      )
      if (!isSlow) connection.write(bytes)
      for (const piece of isSlow ? [bytes.subarray(0, 20), bytes.subarray(20)] : []) {
        connection.write(piece)
        await connection.withoutReading(() => cluster.patience.sleep(SLOW_SECONDS))
      }
      return [sent]
    })
    const log = reply === undefined ? [] : partition.committedIn(reply, this.position)
    history.ok(
      token,
      log.map(({ offset, batch }) => ({ key: partition.name, offset, value: batch.name })),
    )
    traffic.completedBy(log.map(({ batch, exchange }) => [batch.name, exchange]))
    if (log.length > 0) this.position = endOf(log)
  }
}

/** Commits offsets with metadata that grows and shrinks. Broker 1 must lead its partition. */
export class Committer extends Client {
  readonly #group = new Group(`shop-${this.process}`, this.partition.place)

  async write(choose: Chooser): Promise<void> {
    await this.traffic.ask(this.partition, this.connections, (connection) => [
      this.#group.fetch(connection),
      ...choose.several('commits', 1, 4, (each) => this.#group.commit(connection, each.upTo('size', 2000))),
    ])
  }
}
