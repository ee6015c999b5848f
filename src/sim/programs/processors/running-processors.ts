/**
 * The processors of one run. Each table that an instance restores or checkpoints is checked at once, because most runs end before the
 * final check. That one adds the output, and the table that the next owner would get.
 */

import type { Client } from '../../../client/client.ts'
import { Changelog } from '../../../services/streams/changelog.ts'
import { Processor } from '../../../services/streams/processor.ts'
import { ProcessorError } from '../../../services/streams/processor-error.ts'
import type { ProcessorEvent } from '../../../services/streams/processor-options.ts'
import { TransactionalChangelog } from '../../../services/streams/transactional-changelog.ts'
import { partitionsOf } from '../../../workloads/choices/topic-choices.ts'
import { awaitGroup, readToEnd } from '../../../workloads/stream-processing/processor-results.ts'
import { writeTransaction } from '../../../workloads/transactions/write-transaction.ts'
import type { PlannedOperation } from '../../../workloads/workload.ts'
import { scramble } from '../../../world/scramble.ts'
import { recordsIn } from '../../facts/batch.ts'
import { dataBatches } from '../../facts/last-records.ts'
import type { AnyInvariant } from '../../invariants/invariant.ts'
import type { PartitionLog } from '../../model/nodes/node.ts'
import { actorProcesses } from '../actors.ts'
import { CheckFailed } from '../check-failed.ts'
import { notingExpiries } from '../one-producer-id.ts'
import type { Machine, ObservedModel, ProgramContext, ProgramProcess, RunningProgram } from '../program.ts'
import {
  APPLICATION_ID,
  applications,
  CHANGELOG,
  eventOf,
  INPUT,
  type InputEvent,
  OUTPUT,
  sourceOf,
} from './applications.ts'
import { checkpointsFollowOutput } from './checkpoints-follow-output.ts'
import { processorFencesPredecessors } from './fences-predecessors.ts'
import {
  checkLastOutput,
  checkOutput,
  checkOutputOnce,
  checkTables,
  type SeenTable,
  TABLE_IS_FOLD,
} from './invariants.ts'
import { outputCommitsWithCheckpoint } from './output-commits-with-checkpoint.ts'

export type ProcessorsSettings = {
  readonly application: keyof typeof applications
  readonly assignor: 'cooperative-sticky' | 'range'
  readonly sessionMs: number
  readonly batchRecords: number
  /** The changelog's `delete.retention.ms`. */
  readonly tombstoneMs: number
  /** When the first node stops cleanly and starts again; 0 for never. */
  readonly redeployMs: number
  /** Default false. */
  readonly exactlyOnce?: boolean
}

/** Tombstones with this retention outlast every run and clock jump. */
export const KEPT_MS = 9_000_000_000
const MISMATCHES_MAX = 5
const RETRY_MS = 200
/** Shorter than some pauses and network partitions, so that coordinators abort transactions of running instances. */
const TRANSACTION_TIMEOUT_MS = 3000

export class RunningProcessors implements RunningProgram {
  readonly processes: readonly ProgramProcess[]
  readonly invariants: readonly AnyInvariant[]
  readonly finalCheck = { name: 'processors-judge', main: (machine: Machine) => this.#checkResults(machine) }
  readonly #context: ProgramContext
  readonly #settings: ProcessorsSettings
  readonly #tables: SeenTable[] = []
  readonly #expiries = new Set<string>()
  /** The committed logs, by partition name. */
  readonly #logs = new Map<string, PartitionLog>()
  #mismatches = 0

  constructor(context: ProgramContext) {
    this.#context = context
    this.#settings = context.planned.settings as ProcessorsSettings
    this.invariants =
      this.#settings.exactlyOnce === true
        ? [outputCommitsWithCheckpoint]
        : [checkpointsFollowOutput, notingExpiries(processorFencesPredecessors, this.#expiries)]
    const main = (machine: Machine) => this.#runProcessor(machine)
    this.processes = [
      ...context.planned.nodes.map((name) => ({ name, restart: 'always', main }) as const),
      ...actorProcesses(context.planned.operations, (machine, own) => this.#produce(machine, own)),
    ]
  }

  observe(model: ObservedModel): void {
    model.listen({ BatchesCommitted: ({ log }) => void this.#logs.set(log.name, log) })
  }

  async #runProcessor(node: Machine): Promise<void> {
    const {
      application,
      assignor,
      sessionMs,
      batchRecords,
      tombstoneMs,
      redeployMs,
      exactlyOnce = false,
    } = this.#settings
    const host = { world: node.world, connect: () => node.client(), rules: this.#context.rules.streams }
    // An error in `onEvent` would be the processor's to handle, so a failed check takes another way out.
    const { promise: failed, reject: fail } = Promise.withResolvers<never>()
    const processor: Processor = new Processor(host, {
      applicationId: APPLICATION_ID,
      input: INPUT,
      process: applications[application].process,
      exactlyOnce,
      transactionTimeoutMs: TRANSACTION_TIMEOUT_MS,
      consumer: {
        assignors: [assignor],
        maxPollRecords: batchRecords,
        maxPollIntervalMs: 20_000,
        sessionTimeoutMs: sessionMs,
        heartbeatIntervalMs: Math.floor(sessionMs / 3),
      },
      changelogConfigs: {
        'segment.ms': '500',
        'min.cleanable.dirty.ratio': '0.01',
        'delete.retention.ms': String(tombstoneMs),
      },
      restartsMax: Number.POSITIVE_INFINITY,
      onEvent: (event) => {
        try {
          this.#observe(node, processor, event)
        } catch (error) {
          fail(error)
        }
      },
    })
    const done = Promise.race([processor.done, failed])
    if (redeployMs === 0 || node.world.incarnation > 1 || node.name !== this.#context.planned.nodes[0]) return done
    await Promise.race([done, node.sleepUntil(redeployMs)])
    node.log('stops for a deployment')
    await processor.stop()
  }

  /** Outcomes are ignored, because the final check reads the input log. */
  async #produce(user: Machine, operations: readonly PlannedOperation[]): Promise<void> {
    const client = user.client()
    const compression = operations[0]?.compression ?? 'none'
    const producer = client.producer({ deliveryTimeoutMs: 10_000, maxBlockMs: 10_000, compression })
    for (const operation of operations) {
      const { id, actor, kind, atMs, topic, partition, count } = operation
      const records = Array.from({ length: count }, (_, index) => ({
        topic,
        partition,
        ...eventRecord(operation, index),
      }))
      await user.sleepUntil(atMs)
      user.log(`sends events to ${topic}-${partition}${kind === 'transact' ? ' in a transaction' : ''}: ${count}`)
      if (kind === 'transact') await writeTransaction({ world: user.world, client }, { id, actor, records })
      else for (const record of records) void producer.send(record)
    }
    await producer.flush()
    producer.close()
  }

  async #checkResults(machine: Machine): Promise<void> {
    const all = partitionsOf(this.#context.planned.topics)
    const inputs = all.filter(({ topic }) => topic === INPUT)
    const outputs = all.filter(({ topic }) => topic === OUTPUT)
    const used = await this.#retrying(machine, (client) => awaitGroup(machine.world, client, APPLICATION_ID, inputs))
    await Promise.all(
      used.map(({ partition }) => this.#retrying(machine, (client) => this.#restore(machine, client, partition))),
    )
    const tables = [...this.#tables]
    const output = await this.#retrying(machine, (client) => readToEnd(client, outputs))
    const input = await this.#retrying(machine, (client) => readToEnd(client, inputs))
    for (const { partition } of inputs) {
      const evidence = {
        partition,
        tables: tables.filter((table) => table.partition === partition),
        output: output.filter((record) => sourceOf(record).startsWith(`${INPUT}:${partition}:`)),
        input: input.filter((record) => record.partition === partition).map(eventOf),
      }
      const application = applications[this.#settings.application]
      checkTables(application, evidence)
      checkOutput(this.#context, application, evidence)
      if (this.#settings.exactlyOnce === true) checkOutputOnce(partition, evidence.output)
      else checkLastOutput(this.#context, evidence, this.#expiries)
    }
  }

  #observe(node: Machine, processor: Processor, event: ProcessorEvent): void {
    if (event.kind === 'restarting') {
      node.log(`restarts: ${event.error.message}`)
      this.#context.covered(`processor restarted after ${event.error.code}`)
      this.#checkFailure(node, event.error)
      return
    }
    const { kind, partition, offset } = event
    node.log(`has ${kind} the table of ${INPUT}-${partition} at offset ${offset}`)
    if (offset > 0) this.#context.covered(`processor ${kind} a table`)
    if (kind === 'checkpointed' && this.#settings.exactlyOnce === true)
      this.#context.covered('processor committed a transaction')
    const seen = { node: node.name, partition, offset, table: processor.table(partition)! }
    this.#tables.push(seen)
    const batches = dataBatches(this.#logs.get(`${INPUT}-${partition}`)?.batchesFrom(0) ?? [])
    const input = batches.flatMap(({ bytes }) => recordsIn(bytes).map(eventOf))
    checkTables(applications[this.#settings.application], { partition, tables: [seen], input })
  }

  /** A wrong checksum is allowed only if a tombstone can expire during a restore. A later restore then succeeds. */
  #checkFailure({ name }: Machine, { code, message }: ProcessorError): void {
    if (code !== 'CHECKSUM_MISMATCH') return
    if (this.#settings.tombstoneMs < KEPT_MS && ++this.#mismatches <= MISMATCHES_MAX) return
    throw new CheckFailed(TABLE_IS_FOLD, `${name} cannot restore a table: ${message.split('. ')[0]}`)
  }

  /** Restores the table as the next owner would, after everything that zombies and the cleaner did. */
  async #restore(machine: Machine, client: Client, partition: number): Promise<void> {
    const reached = Math.max(
      0,
      ...this.#tables.filter((seen) => seen.partition === partition).map(({ offset }) => offset),
    )
    const place = { topic: CHANGELOG, partition }
    const { rows, inputOffset: offset } =
      this.#settings.exactlyOnce === true
        ? await TransactionalChangelog.restore(
            { client, rules: this.#context.rules.streams },
            place,
            TRANSACTION_TIMEOUT_MS,
          )
        : await Changelog.restore({ client, producer: client.producer(), rules: this.#context.rules.streams }, place)
    const table = new Map([...rows].map(([key, { json }]) => [key, JSON.parse(json!)]))
    this.#tables.push({ node: machine.name, partition, offset, table })
    if (offset >= reached) return
    throw new CheckFailed(
      TABLE_IS_FOLD,
      `the table of ${INPUT}-${partition} went back from offset ${reached} to ${offset}`,
    )
  }

  /** The run's deadline for services bounds the retries. */
  async #retrying<T>(machine: Machine, attempt: (client: Client) => Promise<T>): Promise<T> {
    for (;;) {
      const client = machine.client()
      try {
        return await attempt(client)
      } catch (error) {
        if (!(error instanceof ProcessorError)) throw error
        machine.log(`retries: ${error.message}`)
        this.#checkFailure(machine, error)
      } finally {
        client.close()
      }
      await machine.sleep(RETRY_MS)
    }
  }
}

/** One of the operation's events. A quarter of them are late, and a fifth end their session. */
function eventRecord({ id, atMs }: PlannedOperation, index: number): { key: string; value: string } {
  const drawn = scramble(scramble(id) + index)
  const timeMs = Math.max(0, atMs - (drawn % 4 === 0 ? (drawn >>> 16) % 1500 : 0))
  const event: InputEvent = { key: `key-${(drawn >>> 2) % 4}`, timeMs, isLast: (drawn >>> 4) % 5 === 0 }
  return { key: event.key, value: JSON.stringify(event) }
}
