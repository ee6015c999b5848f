/**
 * The records that the producing application of a `what-if` run has to send, and what it learns of them. They outlast its process.
 * It sends the records of a transaction again only if it knows that the transaction has not committed.
 */

import type { Burst, PlannedWhatIf } from '../../plan/what-if.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { type Entry, type Ledger, recordName } from './ledger.ts'

/** The steady load has one record for each partition in this time. It is light, because each record costs events. */
export const STEADY_MS = 1000

export class Load {
  /** The records of the open transaction, until its commit is requested. */
  uncommitted: readonly Entry[] = []
  readonly #context: ProgramContext
  readonly #planned: PlannedWhatIf
  readonly #ledger: Ledger
  /** The records that no client has taken yet. The end of the run bounds their number. */
  #unsent: Entry[] = []
  #wake: (() => void) | undefined

  constructor(context: ProgramContext, ledger: Ledger) {
    this.#context = context
    this.#planned = context.plan.whatIf!
    this.#ledger = ledger
  }

  startSteady(): void {
    this.#repeat(0, Infinity, STEADY_MS)
  }

  /** Starts the times of the bursts. */
  startBursts(): void {
    for (const burst of this.#planned.bursts) this.#startBurst(burst)
  }

  transactionalIdOf({ name, world }: Machine): string {
    return this.#planned.producer.changesId ? `${name}-${world.incarnation}` : name
  }

  /** Waits for records. The timer wakes the process in an event of its own, unless it has been killed. */
  async take({ world, sleep }: Machine): Promise<readonly Entry[]> {
    if (this.#unsent.length === 0) {
      await new Promise<void>((resolve) => {
        this.#wake = () => world.alive && resolve()
      })
      await sleep(0)
    }
    return this.#unsent.splice(0)
  }

  /** The records of a transaction that has failed come first. */
  async takeForTransaction(machine: Machine): Promise<readonly Entry[]> {
    this.#unsent = [...this.uncommitted, ...this.#unsent]
    this.uncommitted = []
    this.uncommitted = await this.take(machine)
    return this.uncommitted
  }

  /** Gives a fault its occasion. From then on, the outcome of the transaction may be unknown. */
  async beforeCommit({ name, sleep }: Machine): Promise<void> {
    if (this.#context.onStep({ step: 'end-transaction', when: 'before', process: name, instance: name })) await sleep(1)
    this.uncommitted = []
  }

  acknowledged(machine: Machine, entry: Entry, offset: number | undefined): void {
    entry.acknowledgedUs = this.#ledger.nowUs()
    const { acks, transactionTimeoutMs } = this.#planned.producer
    const does = acks === 0 ? 'has sent' : transactionTimeoutMs ? 'has committed' : 'gets the acknowledgement of'
    machine.log(`${does} ${recordName(entry)}${offset === undefined ? '' : `, at offset ${offset}`}`)
  }

  failed(machine: Machine, entry: Entry, error: string): void {
    entry.failure = error
    machine.log(`gives up ${recordName(entry)}: ${error}`)
  }

  #startBurst(burst: Burst): void {
    if (burst.kind === 'stream') return this.#repeat(burst.atMs, burst.count, burst.everyMs)
    const { atMs, count, workMs, partition = 0 } = burst
    this.#context.setTimer(atMs * 1000, () =>
      this.#offer(Array.from({ length: count }, () => this.#ledger.create(partition, workMs))),
    )
  }

  /** With an interval of 0, all records arise at once. */
  #repeat(afterMs: number, count: number, everyMs: number): void {
    this.#context.setTimer(afterMs * 1000, () => {
      if (this.#ledger.endedUs !== undefined) return
      const rounds = everyMs === 0 ? count : 1
      for (let round = 0; round < rounds; round++)
        this.#offer(this.#ledger.reachedUs.map((_, partition) => this.#ledger.create(partition)))
      if (count > rounds) this.#repeat(everyMs, count - 1, everyMs)
    })
  }

  #offer(entries: readonly Entry[]): void {
    this.#unsent = this.#unsent.concat(entries)
    this.#wake?.()
    this.#wake = undefined
  }
}
