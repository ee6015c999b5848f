/**
 * An application that polls, processes and commits. It reports each step, because the recorder cannot see them on the
 * wire.
 */

import { Client } from '../../client/client.ts'
import type { Consumer } from '../../client/consumer.ts'
import type { ConsumedRecord } from '../../client/fetched-records.ts'
import type { GroupConsumer } from '../../client/group/group-consumer.ts'
import type { TopicPartition } from '../../client/topic-partition.ts'
import type { Process } from '../../sim/programs/supervisor.ts'
import { sleep } from '../../world/sleep.ts'
import type { World } from '../../world/world.ts'
import { consumerOptionsOf, memberOptionsOf } from '../scenes/client-settings.ts'
import { partitionName, type SceneConsumer, TOPIC } from '../scenes/scene.ts'
import type { Program } from './process.ts'
import { clientOptionsOf, type Surroundings } from './surroundings.ts'

export const POLL_MS = 500
export const RETRY_MS = 200
/** Kafka's default for `auto.commit.interval.ms`. */
const AUTO_COMMIT_US = 5_000_000

/** One incarnation of a group member. */
interface Member {
  readonly world: World
  readonly consumer: GroupConsumer
  readonly group: string
  /** Settles when the records of the last poll are processed and committed. */
  work: Promise<void>
  /** The partitions of the records that it is processing. */
  busyWith: readonly string[]
  isStopping: boolean
}

/** An application's own work on a record. After `retry`, the poll's records are processed again, until the member stops. */
type Handler = (world: World, record: ConsumedRecord) => Promise<'retry' | undefined>

export class ConsumerProgram implements Program {
  readonly #planned: SceneConsumer
  readonly #around: Surroundings
  readonly #handle: Handler | undefined
  #member: Member | undefined

  constructor(planned: SceneConsumer, around: Surroundings, handle?: Handler) {
    this.#planned = planned
    this.#around = around
    this.#handle = handle
  }

  async main({ world, serve }: Process): Promise<void> {
    const { name, topics = [TOPIC] } = this.#planned
    const { settingsOf, rulesOf, note, fail } = this.#around
    const settings = settingsOf(name)
    const client = new Client(world, clientOptionsOf(name, this.#around), rulesOf(name).client)
    const group = settings['group.id']
    if (group === undefined) {
      const options = consumerOptionsOf(settings)
      const consumer = client.consumer(options)
      consumer.assign(topics.map((topic) => ({ topic, partition: 0, from: options.autoOffsetReset })))
      readAlone(world, consumer).catch(fail)
      await serve()
      return client.close()
    }
    const consumer = client.groupConsumer({ ...memberOptionsOf(settings), topics })
    const member: Member = { world, consumer, group, work: Promise.resolve(), busyWith: [], isStopping: false }
    this.#member = member
    note({ kind: 'member', client: name, state: 'joining', group })
    this.#poll(member).catch(fail)
    await serve()
    member.isStopping = true
    await member.work
    if (this.#planned.commits === 'auto') await this.#commit(member)
    await consumer.leave()
  }

  onEnded(isClean: boolean): void {
    if (this.#member === undefined) return
    this.#finish(this.#member, false)
    this.#member = undefined
    this.#around.note({ kind: 'member', client: this.#planned.name, state: 'gone', hasLeft: isClean })
  }

  /** Commits the position after the last poll, as Kafka's `commitSync()` does. False without a running group member. */
  commit(): boolean {
    if (this.#member !== undefined) this.#commit(this.#member).catch(this.#around.fail)
    return this.#member !== undefined
  }

  async #poll(member: Member): Promise<void> {
    const isAuto = this.#planned.commits === 'auto'
    let committedUs = this.#around.nowUs()
    while (!member.isStopping) {
      if (isAuto && this.#around.nowUs() >= committedUs + AUTO_COMMIT_US) {
        committedUs = this.#around.nowUs()
        this.commit()
      }
      const outcome = await member.consumer.poll(POLL_MS)
      if (member.isStopping) return
      if (outcome.kind === 'failed') await sleep(member.world, RETRY_MS)
      else if (outcome.kind !== 'records') {
        if (isAuto && outcome.kind === 'revoking') await this.#commit(member)
        const partitions = outcome.partitions.map(nameOf)
        const state = outcome.kind === 'assigned' ? 'reading' : 'idle'
        this.#around.note({ kind: 'member', client: this.#planned.name, state, partitions })
      } else if (outcome.records.length > 0) {
        member.work = this.#process(member, outcome.records)
        await member.work
      }
    }
  }

  async #process(member: Member, records: readonly ConsumedRecord[]): Promise<void> {
    const { name: client, commits, workMs } = this.#planned
    if (commits === 'before' && !(await this.#commit(member))) return
    member.busyWith = [...new Set(records.map(nameOf))]
    for (const name of member.busyWith) {
      const offsets = records.filter((record) => nameOf(record) === name).map(({ offset }) => offset)
      this.#around.note(
        { kind: 'processing', client, baseOffset: offsets[0]!, endOffset: offsets.at(-1)! + 1, offsets },
        name,
      )
    }
    for (const record of records) {
      if (this.#handle === undefined || (await this.#handle(member.world, record)) !== 'retry') continue
      this.#finish(member, true)
      return member.isStopping ? undefined : this.#process(member, records)
    }
    await sleep(member.world, workMs)
    this.#finish(member, true)
    if (commits === 'after') await this.#commit(member)
  }

  #finish(member: Member, isWhole: boolean): void {
    for (const name of member.busyWith)
      this.#around.note({ kind: 'processed', client: this.#planned.name, isWhole }, name)
    member.busyWith = []
  }

  async #commit({ consumer, group }: Member): Promise<boolean> {
    const { note } = this.#around
    const client = this.#planned.name
    const outcome = await consumer.commit()
    if (outcome.kind === 'failed') {
      note({ kind: 'commit-failed', client, error: outcome.error })
      return false
    }
    for (const { topic, partition, offset } of outcome.value) {
      note({ kind: 'position', client, group, offset }, partitionName(partition, topic))
    }
    return true
  }
}

const nameOf = ({ topic, partition }: TopicPartition): string => partitionName(partition, topic)

async function readAlone(world: World, consumer: Consumer): Promise<void> {
  while (!consumer.isClosed) {
    if ((await consumer.poll(POLL_MS)).kind === 'failed') await sleep(world, RETRY_MS)
  }
}
