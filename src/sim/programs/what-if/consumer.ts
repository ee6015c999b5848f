/**
 * One incarnation of a consuming application in a `what-if` run. It handles one record at a time. The style of its commits makes
 * it act as Java's consumer or as librdkafka. Both commit before they give up a partition. On SIGTERM the application finishes the
 * records of its last poll, commits and leaves.
 */

import { Client } from '../../../client/client.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { CommittedOffset } from '../../../client/group/committed-offsets.ts'
import type { GroupConsumer, GroupPollOutcome } from '../../../client/group/group-consumer.ts'
import { partitionName } from '../../../client/topic-partition.ts'
import { GROUP, type PlannedConsumer } from '../../plan/what-if.ts'
import { clientOptionsOf } from '../client-options.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { Handler } from './handler.ts'
import { COMMITTED, HANDLES, type Ledger } from './ledger.ts'

const POLL_MS = 1000

export class ConsumingApplication {
  readonly #machine: Machine
  readonly #handler: Handler
  readonly #planned: PlannedConsumer
  readonly #ledger: Ledger
  readonly #member: GroupConsumer
  /** The timer of a background commit can fire at any moment. A fault that waits for a commit gets the worst one. */
  readonly #commitsDuringRecord: boolean
  /** What the next commit sends. It is empty if nothing has changed since the last one. */
  #eligible: readonly CommittedOffset[] = []
  #committing: Promise<void> | undefined
  #committedUs: number
  #hasTimedOut = false
  #isStopping = false
  #wasInBacklog = false

  constructor(machine: Machine, context: ProgramContext, ledger: Ledger) {
    const planned = context.plan.whatIf!.consumer
    const { protocol, sessionTimeoutMs, heartbeatIntervalMs, assignors, reset } = planned
    this.#machine = machine
    this.#handler = new Handler(machine, context, ledger, () =>
      this.#member.assignment.map(({ partition }) => partition),
    )
    this.#planned = planned
    this.#ledger = ledger
    this.#committedUs = ledger.nowUs()
    this.#commitsDuringRecord =
      planned.commits === 'in-background' &&
      context.plan.faults.some(({ trigger }) => trigger.on === 'step' && trigger.step === 'commit')
    const { client: rules } = context.rules
    this.#member = new Client(machine.world, clientOptionsOf(context.plan, machine.name, 0), rules).groupConsumer({
      groupId: GROUP,
      topics: [context.plan.topics[0]!.name],
      protocol,
      ...(protocol === 'classic' && { sessionTimeoutMs, heartbeatIntervalMs, assignors }),
      ...(planned.isStatic && { groupInstanceId: machine.name }),
      maxPollRecords: planned.maxPollRecords,
      maxPollIntervalMs: planned.maxPollIntervalMs,
      isolationLevel: planned.isolationLevel,
      autoOffsetReset: reset,
      startAt: reset === 'latest' ? 'latest' : 'earliest',
    })
  }

  async run(): Promise<void> {
    const { commits, commitIntervalMs } = this.#planned
    void this.#machine.serve().then(() => {
      this.#isStopping = true
    })
    if (commits === 'in-background') void this.#commitPeriodically()
    while (!this.#isStopping) {
      const isDue = this.#ledger.nowUs() - this.#committedUs >= commitIntervalMs * 1000
      if (commits === 'in-poll' && isDue) this.#commitInBackground()
      await this.#follow(await this.#member.poll(POLL_MS))
    }
    await this.#commit()
    await this.#member.leave()
  }

  async #follow(outcome: GroupPollOutcome): Promise<void> {
    const { log, name, sleep } = this.#machine
    this.#ledger.owned.set(name, this.#member.assignment.length)
    if (outcome.kind === 'records') return await this.#handleAll(outcome.records)
    if (outcome.kind === 'failed') {
      log(`cannot poll: ${outcome.error}`)
      return await sleep(outcome.error === 'LOG_TRUNCATED' ? 0 : POLL_MS)
    }
    const names = outcome.partitions.map(partitionName).join(' and ')
    if (outcome.kind === 'revoking') return await this.#commit()
    // An offset from an earlier assignment could undo the commits of another member.
    this.#eligible = this.#eligible.filter(
      (at) => !outcome.partitions.some(({ partition }) => partition === at.partition),
    )
    if (outcome.kind === 'lost') return log(`learns that the group has taken ${names} from it`)
    log(`is assigned ${names}`)
    if (this.#planned.reset !== 'error') return
    // Without a policy, a partition that has no committed offset has no position either.
    this.#member.pause(outcome.partitions.filter((at) => this.#member.position(at.topic, at.partition) === undefined))
  }

  async #handleAll(records: readonly ConsumedRecord[]): Promise<void> {
    const { commits, storesEarly } = this.#planned
    if (records.length === 0) return
    const positions = this.#member.positions()
    if (storesEarly) this.#eligible = positions
    for (const record of records) await this.#handle(record)
    if (!storesEarly) this.#eligible = positions
    if (commits !== 'after-poll') return
    // An application that commits by itself does not read on while its commit times out: it tries again, or it crashes.
    do await this.#commit()
    while (this.#hasTimedOut && !this.#isStopping)
  }

  async #handle(record: ConsumedRecord): Promise<void> {
    const isInBacklog = this.#ledger.entryOf(record).workMs !== undefined
    if (isInBacklog && !this.#wasInBacklog && this.#commitsDuringRecord) {
      this.#machine.log(`${HANDLES} ${this.#handler.nameOf(record)}`)
      void this.#commit().then(() => this.#handler.step({ step: 'commit', when: 'after' }))
    }
    this.#wasInBacklog = isInBacklog
    await this.#handler.handle(record)
  }

  async #commitPeriodically(): Promise<void> {
    for (;;) {
      await this.#machine.sleep(this.#planned.commitIntervalMs)
      this.#commitInBackground()
    }
  }

  #commitInBackground(): void {
    if (this.#committing === undefined) void this.#commit()
  }

  /** Commits never overlap, so an earlier one cannot overwrite a later one. */
  async #commit(): Promise<void> {
    while (this.#committing !== undefined) await this.#committing
    const eligible = this.#eligible
    const owned = this.#member.assignment.map(({ partition }) => partition)
    const offsets = eligible.filter(({ partition }) => owned.includes(partition))
    this.#committedUs = this.#ledger.nowUs()
    this.#eligible = []
    this.#hasTimedOut = false
    if (offsets.length === 0) return
    this.#committing = this.#member.commit(offsets).then((outcome) => {
      const named = offsets.map((at) => `offset ${at.offset} of ${partitionName(at)}`).join(' and ')
      this.#machine.log(outcome.kind === 'ok' ? `${COMMITTED} ${named}` : `cannot commit ${named}: ${outcome.error}`)
      this.#hasTimedOut = outcome.kind === 'failed' && outcome.error === 'API_TIMED_OUT'
      if (outcome.kind === 'failed' && this.#eligible.length === 0) this.#eligible = offsets
      this.#committing = undefined
    })
    await this.#committing
  }
}
