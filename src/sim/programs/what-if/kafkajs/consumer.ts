/**
 * The consumer of kafkajs with `eachMessage`. It has a fetch loop for each broker, and one worker that handles their batches. Only
 * they send heartbeats: the worker between two records, and a loop that has got none. A failure in one loop ends all of them. If
 * the retries then run out, the consumer crashes, and starts again from the committed offsets.
 * Source: `index.js`, `runner.js`, `fetchManager.js` and `fetcher.js` in `src/consumer` of 2.2.4.
 */

import { errorCode } from '../../../../protocol/errors.ts'
import type { Plan } from '../../../plan/plan.ts'
import type { PlannedConsumer } from '../../../plan/what-if.ts'
import type { Machine } from '../../program.ts'
import { Cluster } from './cluster.ts'
import { Failure, failureIn, shared } from './failures.ts'
import type { KafkajsConsumer, KafkajsListener } from './kafkajs.ts'
import { type Batch, Member } from './member.ts'

/** The fetch loops for one set of brokers. */
interface Loops {
  readonly nodes: readonly number[]
  /** The partitions whose batches wait for the worker. */
  readonly taken: Set<number>
  isRunning: boolean
  /** What has ended them first. */
  end?: Failure | 'brokers have changed'
}

export class ModelledConsumer implements KafkajsConsumer {
  readonly #machine: Machine
  readonly #planned: PlannedConsumer
  readonly #cluster: Cluster
  readonly #stop = shared(() => this.#leave())
  #listener!: KafkajsListener
  #member!: Member
  #loops: Loops | undefined
  /** Resolves when the worker has handled the batches that it has been given. */
  #worker: Promise<unknown> = Promise.resolve()
  /** Resolves when it has stopped consuming, with the failure that was the cause. */
  #consuming: Promise<Failure | undefined> | undefined
  #isRunning = false
  #isClosed = false

  constructor(machine: Machine, plan: Plan) {
    this.#machine = machine
    this.#planned = plan.whatIf!.consumer
    this.#cluster = new Cluster(machine, plan, { retries: this.#planned.retries ?? 5, maxInFlight: Infinity })
  }

  async run(listener: KafkajsListener): Promise<void> {
    this.#listener = listener
    await this.#cluster.connect()
    await this.#cluster.refresh()
    while (!this.#isClosed) {
      const failure = await this.#start().catch(failureIn)
      if (failure === undefined) return
      if (failure.is('CLOSED')) this.#cluster.forget(failure)
      await this.#stop()
      await this.#cluster.disconnect()
      listener.onCrash(failure.message, failure.isTransient)
      if (!failure.isTransient) return
      await this.#machine.sleep(failure.pauseMs ?? this.#cluster.backoffMs)
    }
  }

  /** Once the consumer is stopping, it resolves without sending anything. */
  async commitOffsets(partition: number, offset: number): Promise<void> {
    if (!this.#isRunning) return
    await this.#cluster.retry(async () => {
      const failure = await this.#member.commit([[partition, offset]]).catch(failureIn)
      if (failure !== undefined && this.#isRunning) throw failure
    })
  }

  async disconnect(): Promise<void> {
    this.#isClosed = true
    await this.#stop()
    await this.#cluster.disconnect()
  }

  async #start(): Promise<Failure | undefined> {
    this.#member = new Member(this.#machine, this.#cluster, this.#planned, this.#listener)
    await this.#cluster.connect()
    await this.#cluster.refreshIfOld()
    await this.#member.join()
    this.#isRunning = true
    this.#consuming = this.#consume().then(() => undefined, failureIn)
    return await this.#consuming
  }

  async #leave(): Promise<void> {
    if (!this.#isRunning) return
    this.#isRunning = false
    if (this.#loops !== undefined) this.#loops.isRunning = false
    await this.#consuming
    await this.#member.leave().catch(failureIn)
  }

  /** Only a join starts the count of the retries again, so failures add up over any time. */
  async #consume(): Promise<void> {
    const attempt = async (): Promise<void> => {
      const failure = await this.#fetchFromAll()
      if (failure === undefined) return
      if (failure.is(errorCode.UNKNOWN_MEMBER_ID)) this.#member.id = ''
      else if (!failure.isRebalance) throw failure
      await this.#member.join()
    }
    while (this.#isRunning)
      await this.#cluster.retry(attempt, (failure) => (failure.is('NO_BROKER') ? 'stop' : failure))
  }

  async #fetchFromAll(): Promise<Failure | undefined> {
    while (this.#isRunning) {
      const loops: Loops = { nodes: this.#cluster.nodes, taken: new Set(), isRunning: true }
      if (loops.nodes.length === 0) return new Failure('NO_BROKER')
      this.#loops = loops
      const end = (cause: NonNullable<Loops['end']>): void => {
        loops.end ??= cause
        loops.isRunning = false
      }
      await Promise.all(
        loops.nodes.map((node) =>
          this.#fetchFrom(node, loops)
            .catch(failureIn)
            .then((cause) => cause && end(cause)),
        ),
      )
      if (loops.end instanceof Failure) return loops.end
    }
    return undefined
  }

  async #fetchFrom(node: number, loops: Loops): Promise<Loops['end']> {
    while (loops.isRunning) {
      const { nodes } = this.#cluster
      if (nodes.length > 0 && nodes.join() !== loops.nodes.join()) return 'brokers have changed'
      const fetched = await this.#member.fetch(node)
      if (fetched.length === 0 && this.#planned.isFedByAllBrokers) await this.#worker
      if (fetched.length === 0) await this.#heartbeat()
      if (!loops.isRunning) break
      const batches = fetched.filter(({ partition }) => !loops.taken.has(partition))
      for (const { partition } of batches) loops.taken.add(partition)
      const failures = await Promise.all(batches.map((batch) => this.#give(batch)))
      for (const { partition } of batches) loops.taken.delete(partition)
      const failure = failures.find((each) => each !== undefined)
      if (failure !== undefined) return failure
    }
    return undefined
  }

  #give(batch: Batch): Promise<Failure | undefined> {
    const handled = this.#worker.then(() => this.#handle(batch)).then(() => undefined, failureIn)
    this.#worker = handled
    return handled
  }

  async #handle({ partition, records, endOffset }: Batch): Promise<void> {
    if (!this.#isRunning) return
    const member = this.#member
    if (records.length === 0 && endOffset !== undefined) member.positions.set(partition, endOffset)
    for (const record of records) {
      if (!this.#isRunning) break
      await this.#listener.eachMessage(record)
      member.positions.set(partition, record.offset + 1)
      await this.#heartbeat()
    }
    if (records.length > 0) await this.#autoCommit()
    await this.#heartbeat()
  }

  async #heartbeat(): Promise<void> {
    try {
      await this.#member.heartbeat()
    } catch (error) {
      if (failureIn(error).isRebalance) await this.#autoCommit()
      throw error
    }
  }

  async #autoCommit(): Promise<void> {
    if (this.#planned.commits === 'after-batch') await this.#member.commit()
  }
}
