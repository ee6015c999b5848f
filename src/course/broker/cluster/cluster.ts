/**
 * The controller and the network of one to three copies of a student's program. Nothing happens by itself: a stage decides on
 * every election, and on which brokers hear of it. Each step is noted for the story of a failure.
 */

import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { TemporaryFolder } from '../../../real/processes/temporary-folder.ts'
import { assert } from '../../../world/assert.ts'
import { Connection } from '../client/connection.ts'
import { Partition } from '../client/partition.ts'
import type { Exchange } from '../mistake.ts'
import type { Patience } from '../patience.ts'
import { FollowerWatch, type Sighting } from './follower-watch.ts'
import { type Command, Program } from './program.ts'
import { type Hold, type Interceptor, Relay } from './relay.ts'

export interface ClusterOptions {
  readonly command: Command
  readonly size: number
  readonly patience: Patience
  /** Whether all brokers get the same addresses, as real clients need. Otherwise each pair of brokers has a relay. */
  readonly isForClients: boolean
  readonly onLine: (id: number, line: string) => void
}

/** The handout of stage 5 promises it. */
const PARTITIONS_MAX = 12

export class Cluster {
  readonly ids: readonly number[]
  readonly patience: Patience
  readonly partitions: Partition[] = []
  readonly story: Bilingual[] = []
  /** The ids that the brokers have returned. */
  readonly producerIds = new Map<number, Exchange>()
  readonly #options: ClusterOptions
  readonly #directory = new TemporaryFolder('samsa-broker-')
  readonly #relays = new Map<string, Relay>()
  readonly #programs = new Map<number, Program>()
  /** The usual connection to each broker. */
  readonly #clients = new Map<number, Connection>()
  readonly #connections: Connection[] = []
  #version = 0

  constructor(options: ClusterOptions) {
    this.#options = options
    this.patience = options.patience
    this.ids = Array.from({ length: options.size }, (_, index) => index + 1)
    // Other listeners may delete the programs' folder, which Windows refuses while they run.
    process.prependListener('exit', this.#abandon)
  }

  get running(): readonly number[] {
    return this.ids.filter((id) => this.#programs.has(id))
  }

  async open(): Promise<void> {
    for (const from of this.ids) for (const to of this.ids) this.#relay(from, to)
    for (const relay of this.#relays.values()) await relay.listen()
    await this.#launch(this.ids)
  }

  async close(): Promise<void> {
    await Promise.all([...this.#programs.values()].map((program) => program.kill()))
    for (const each of [...this.#connections, ...this.#relays.values()]) each.close()
    process.off('exit', this.#abandon)
    this.#abandon()
  }

  directoryOf(id: number): string {
    return join(this.#directory.path, `broker-${id}`)
  }

  /** The addresses in the lines of this broker. */
  brokersFor(id: number): readonly { readonly id: number; readonly host: string; readonly port: number }[] {
    return this.ids.map((to) => ({ id: to, host: '127.0.0.1', port: this.#relay(id, to).port }))
  }

  client(id = 1): Connection {
    return this.#clients.getOrInsertComputed(id, () => this.connect(id))
  }

  /** Opens a further connection, for a request that waits. */
  connect(id = 1): Connection {
    const connection = new Connection(id, this.#programs.get(id)!.port!, this.patience)
    this.#connections.push(connection)
    return connection
  }

  closeClients(): void {
    for (const connection of this.#connections.splice(0)) connection.close()
    this.#clients.clear()
  }

  program(id: number): Program {
    return this.#programs.get(id)!
  }

  async kill(id: number): Promise<void> {
    this.story.push(inBoth(`Broker ${id} is killed.`, `브로커 ${id} 강제 종료.`))
    this.#route(id, undefined)
    await this.#programs.get(id)!.kill()
    this.#programs.delete(id)
    this.#clients.delete(id)
  }

  /** The partitions that it leads get a new epoch. */
  async start(id: number): Promise<void> {
    this.story.push(inBoth(`Broker ${id} starts again.`, `브로커 ${id} 다시 시작.`))
    for (const partition of this.partitions) if (partition.leader === id) partition.epoch++
    await this.#launch([id])
  }

  async restart(id = 1): Promise<void> {
    await this.kill(id)
    await this.start(id)
  }

  /** Adds one partition to the topic for each of the leaders. */
  async create<const Leaders extends readonly number[]>(
    topic: string,
    leaders: Leaders,
    informed = this.running,
  ): Promise<{ readonly [Index in keyof Leaders]: Partition }> {
    const { length } = this.partitions.filter((each) => each.topic === topic)
    const created = leaders.map(
      (leader, at) => new Partition({ topic, index: length + at, leader, isr: this.ids }, this.story),
    )
    this.partitions.push(...created)
    assert(this.partitions.length <= PARTITIONS_MAX, 'a cluster has at most twelve partitions')
    for (const partition of this.ids.length > 1 ? created : []) this.#noteLeader(partition, informed)
    await this.publish(informed)
    return created as { readonly [Index in keyof Leaders]: Partition }
  }

  async elect(partition: Partition, leader: number, isr: readonly number[], informed = this.running): Promise<void> {
    partition.leader = leader
    partition.epoch++
    partition.isr = isr
    this.#noteLeader(partition, informed)
    await this.publish(informed)
  }

  async changeIsr(partition: Partition, isr: readonly number[]): Promise<void> {
    partition.isr = isr
    this.story.push(inBoth(`The ISR of ${partition.name} becomes [${isr}].`, `${partition.name}의 ISR 변경: [${isr}].`))
    await this.publish()
  }

  /** Sends the current state to these brokers, one after the other. */
  async publish(informed = this.running, isInPieces = false): Promise<void> {
    const version = ++this.#version
    const partitions = this.partitions.map(({ topic, index, leader, epoch, isr }) => ({
      topic,
      partition: index,
      leader,
      epoch,
      replicas: this.ids,
      isr,
    }))
    for (const id of informed) {
      const program = this.#programs.get(id)!
      const line = { type: 'cluster', version, brokers: this.brokersFor(id), partitions }
      await program.apply(line, isInPieces)
      this.#route(id, program.port)
    }
  }

  /** Holds bytes back on the connections that `from` opens to `to`. */
  hold(from: number, to: number, hold: Hold = 'everything'): void {
    const texts = {
      nothing: inBoth(`Broker ${from} can reach broker ${to} again.`, `브로커 ${from} → ${to} 연결 복구.`),
      responses: inBoth(
        `The responses of broker ${to} to broker ${from} are held back.`,
        `브로커 ${to} → ${from} 응답 지연.`,
      ),
      everything: inBoth(`Broker ${from} cannot reach broker ${to}.`, `브로커 ${from} → ${to} 연결 막힘.`),
    }
    this.story.push(texts[hold])
    this.#relay(from, to).hold(hold)
  }

  holdAll(): void {
    this.story.push(inBoth('No broker can reach another.', '모든 브로커 사이의 연결 막힘.'))
    for (const relay of this.#relays.values()) relay.hold('everything')
  }

  releaseAll(): void {
    this.story.push(inBoth('All brokers can reach each other again.', '모든 브로커 사이의 연결 복구.'))
    for (const relay of this.#relays.values()) relay.hold('nothing')
  }

  disconnectAll(): void {
    this.story.push(inBoth('All connections between brokers are closed.', '브로커 사이의 모든 연결이 닫힘.'))
    for (const relay of this.#relays.values()) relay.disconnect()
  }

  /** Decides on the responses that `from` gets from `to`, until it is called without an interceptor. */
  intercept(from: number, to: number, interceptor?: Interceptor): void {
    this.#relay(from, to).interceptor = interceptor
  }

  /** What the follower has last asked the partition's leader. */
  sighting(follower: number, partition: Partition): Sighting {
    return this.watch(follower, partition.leader).sightingOf(partition)
  }

  watch(from: number, to: number): FollowerWatch {
    return this.#relay(from, to).watch!
  }

  async #launch(ids: readonly number[]): Promise<void> {
    const { command, patience, onLine } = this.#options
    for (const id of ids) {
      const directory = this.directoryOf(id)
      mkdirSync(directory, { recursive: true })
      this.#programs.set(
        id,
        await Program.start({ id, command, directory, patience, onLine: (line) => onLine(id, line) }),
      )
    }
    for (const id of ids) await this.#programs.get(id)!.registered()
    await this.publish()
  }

  #relay(from: number, to: number): Relay {
    return this.#relays.getOrInsertComputed(
      `${this.#options.isForClients ? 0 : from}>${to}`,
      () =>
        new Relay(this.patience, this.#options.isForClients ? undefined : new FollowerWatch(from, to, this.partitions)),
    )
  }

  #route(to: number, port: number | undefined): void {
    for (const from of this.ids) this.#relay(from, to).target = port
  }

  #noteLeader({ name, leader, epoch, isr }: Partition, informed: readonly number[]): void {
    const unaware = this.running.filter((id) => !informed.includes(id))
    const missed = unaware.map((id) => ` Broker ${id} does not get this line.`).join('')
    const missedInKorean = unaware.length === 0 ? '' : ` 이 줄을 받지 못한 브로커: ${unaware.join(', ')}.`
    this.story.push(
      inBoth(
        `Broker ${leader} leads ${name} in epoch ${epoch}, with the ISR [${isr}].${missed}`,
        `${name}의 리더는 브로커 ${leader}(에포크 ${epoch}, ISR [${isr}]).${missedInKorean}`,
      ),
    )
  }

  /** It is synchronous, so that it also works when this process exits. */
  readonly #abandon = (): void => {
    for (const program of this.#programs.values()) void program.kill()
    this.#directory.remove()
  }
}
