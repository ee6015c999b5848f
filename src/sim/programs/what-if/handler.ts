/** What a consuming application of a `what-if` run does with a record. The record has its effect when the handler ends. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import { partitionName } from '../../../client/topic-partition.ts'
import type { Step } from '../../faults/step.ts'
import type { Machine, ProgramContext } from '../program.ts'
import { HANDLED, type Ledger, recordName } from './ledger.ts'

type Handled = Pick<ConsumedRecord, 'topic' | 'partition' | 'offset' | 'value'>

/** The time to handle a record that is not part of a backlog. */
const QUICK_MS = 1
/** A handler notes its progress this often. */
const SLICE_MS = 1000

export class Handler {
  readonly #machine: Machine
  readonly #context: ProgramContext
  readonly #ledger: Ledger
  readonly #owned: () => readonly number[]

  /** `owned` returns the partitions of its consumer. */
  constructor(machine: Machine, context: ProgramContext, ledger: Ledger, owned: () => readonly number[]) {
    this.#machine = machine
    this.#context = context
    this.#ledger = ledger
    this.#owned = owned
  }

  async handle(record: Handled): Promise<void> {
    const { log, sleep } = this.#machine
    const ledger = this.#ledger
    const entry = ledger.entryOf(record)
    const { workMs = QUICK_MS } = entry
    const isInBacklog = entry.workMs !== undefined
    if (isInBacklog) this.step({ step: 'effect', when: 'before' })
    for (let leftMs = workMs; leftMs > 0; leftMs -= SLICE_MS) {
      await sleep(Math.min(leftMs, SLICE_MS))
      if (entry.handled.length > 0) continue
      for (const partition of this.#owned()) ledger.workedUs[partition]!.push(ledger.nowUs())
    }
    ledger.noteHandled(entry, record.offset)
    log(`${HANDLED} ${this.nameOf(record)}`)
    if (isInBacklog && this.step({ step: 'effect', when: 'after' })) await sleep(1)
  }

  nameOf(record: Handled): string {
    return `${recordName(this.#ledger.entryOf(record))}, at offset ${record.offset} of ${partitionName(record)}`
  }

  /** Returns whether it triggers a fault. */
  step(step: Pick<Step, 'step' | 'when'>): boolean {
    return this.#context.onStep({ process: 'consumer', instance: this.#machine.name, ...step }) !== undefined
  }
}
