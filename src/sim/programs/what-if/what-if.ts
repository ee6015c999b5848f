/** The program of `samsa what-if`: one producer, and a group of two consumers. `run/phases/what-if.ts` drives it. */

import type { Client } from '../../../client/client.ts'
import { readRanges } from '../../../client/read-ranges.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { CONSUMERS, FINAL_READER, GROUP, PRODUCER, WHAT_IF } from '../../plan/what-if.ts'
import { CheckFailed } from '../check-failed.ts'
import type { Machine, ObservedModel, Program, ProgramContext, ProgramProcess, RunningProgram } from '../program.ts'
import { ConsumingApplication } from './consumer.ts'
import { type Effects, judge, type Stored } from './effects.ts'
import { consumeWithKafkajs, modelledKafkajs, produceWithKafkajs } from './kafkajs/applications.ts'
import type { Kafkajs } from './kafkajs/kafkajs.ts'
import { Ledger } from './ledger.ts'
import { Load } from './load.ts'
import { produce } from './producer.ts'

export const whatIfProgram: Program = {
  name: WHAT_IF,
  needs: { records: true },
  start: (context) => new RunningWhatIf(context),
}

export class RunningWhatIf implements RunningProgram {
  readonly processes: readonly ProgramProcess[]
  readonly finalCheck = { name: FINAL_READER, main: (machine: Machine) => this.#readTopic(machine) }
  readonly #context: ProgramContext
  readonly #ledger: Ledger
  readonly #load: Load
  readonly #partitions: readonly { readonly topic: string; readonly partition: number }[]
  /** Undefined until the whole topic has been read. */
  #logs: readonly (readonly Stored[])[] | undefined

  /** `kafkajs` is used if the plan has that client. */
  constructor(context: ProgramContext, kafkajs: Kafkajs = modelledKafkajs) {
    const { name: topic, partitions } = context.plan.topics[0]!
    const ledger = new Ledger(partitions, context.nowUs)
    this.#context = context
    this.#ledger = ledger
    const load = new Load(context, ledger)
    this.#load = load
    this.#partitions = Array.from({ length: partitions }, (_, partition) => ({ topic, partition }))
    const isKafkajs = context.plan.whatIf!.client === 'kafkajs'
    const send = (machine: Machine) =>
      isKafkajs ? produceWithKafkajs(kafkajs, machine, context, load) : produce(machine, context, load)
    const consume = (machine: Machine) =>
      isKafkajs
        ? consumeWithKafkajs(kafkajs, machine, context, ledger)
        : new ConsumingApplication(machine, context, ledger).run()
    this.processes = [
      { name: PRODUCER, restart: 'always', main: send },
      ...CONSUMERS.map((name) => ({ name, restart: 'always' as const, main: consume })),
    ]
  }

  observe(model: ObservedModel): void {
    model.listen({
      FetchResponse: ({ request, body }) => {
        if (!this.#ledger.owned.has(request.clientId ?? '')) return
        const codes = [body, ...body.responses.flatMap(({ partitions }) => partitions)].map((part) => part.errorCode)
        if (codes.every((code) => code === errorCode.NONE)) this.#ledger.fetchedUs.push(this.#ledger.nowUs())
      },
    })
  }

  /** Gives the group the offsets of an earlier deployment, and starts the steady load. @throws {CheckFailed} */
  async prepare(client: Client): Promise<void> {
    const offsets = this.#partitions.map((at) => ({ ...at, offset: 0 }))
    const outcome = await client.setCommittedOffsets(GROUP, offsets)
    if (outcome.kind === 'failed') throw new CheckFailed(CLIENTS_START, outcome.message, { kind: 'liveness' })
    this.#load.startSteady()
  }

  /** Whether records are flowing, and the consumers have shared the partitions. */
  get isWorking(): boolean {
    const owners = [...this.#ledger.owned.values()].filter((count) => count > 0)
    return this.hasReached(0) && owners.length === Math.min(CONSUMERS.length, this.#partitions.length)
  }

  begin(): void {
    this.#ledger.begunUs = this.#ledger.nowUs()
    this.#load.startBursts()
  }

  /** Whether each partition has a handled record that was created at this time or later. */
  hasReached(atUs: number): boolean {
    return this.#ledger.reachedUs.every((reachedUs) => reachedUs >= atUs)
  }

  endLoad(): void {
    this.#ledger.endedUs = this.#ledger.nowUs()
  }

  judge(hasCaughtUp: boolean): Omit<Effects, 'controller'> {
    const effects = judge(this.#context.plan.whatIf!, this.#ledger, this.#logs ?? [], hasCaughtUp)
    // Consumers that are stuck hide nothing about the log.
    const { readsStop, writesStop } = effects.harms
    const hasSettled = hasCaughtUp || (readsStop?.isEndless === true && writesStop?.isEndless !== true)
    return { isComplete: hasSettled && this.#logs !== undefined, ...effects }
  }

  async #readTopic(machine: Machine): Promise<void> {
    const { isolationLevel } = this.#context.plan.whatIf!.consumer
    const client = machine.client()
    const ends = await client.offsets(this.#partitions, 'latest', { isolationLevel })
    if (ends.kind === 'failed') return machine.log(`cannot read the topic: ${ends.message}`)
    const logs = this.#partitions.map((): Stored[] => [])
    const consumer = client.consumer({ isolationLevel })
    try {
      for await (const records of readRanges(consumer, ends.value, { pollMs: 1000, idleMsMax: 30_000 }, unreadable))
        for (const each of records)
          logs[each.partition]!.push({ entry: this.#ledger.entryOf(each), offset: each.offset })
      this.#logs = logs
    } catch (error) {
      if (!(error instanceof CheckFailed)) throw error
      machine.log(`cannot read the topic: ${error.message}`)
    }
  }
}

/** The check that the clients work before any fault. */
export const CLIENTS_START = 'the clients start to work'

function unreadable({ message }: { readonly message: string }): CheckFailed {
  return new CheckFailed('the topic can be read', message)
}
