/** What a service does with the inputs of a round while their effects are held or fail. */

import { type Input, namesOf } from '../ledger.ts'
import type { Round } from './round.ts'

export class Progress {
  readonly #round: Round
  /** The position of the round's first input in the ledger. */
  readonly #first: number
  /** The process and the time of its last commit when the fault began. */
  #before: { readonly life: object; readonly committedAtMs: number }

  /** Create it before the inputs are fed. */
  constructor(round: Round) {
    this.#round = round
    this.#first = round.service.ledger.inputs.length
    this.#before = this.#now
  }

  /** The fault begins now. */
  begin(): void {
    this.#before = this.#now
  }

  get hasExited(): boolean {
    const life = this.#round.program.activity.lifeOf(1)
    return life !== this.#before.life || life.problem !== undefined
  }

  /** Whether it has committed or accepted an input whose effects may be missing. */
  get hasMovedOn(): boolean {
    const { service, program } = this.#round
    // In a saga, the commit of an input says nothing about a later service.
    const hasCommitted = service.programs.length === 1 || program.activity.committedAtMs > this.#before.committedAtMs
    return hasCommitted && this.#early.length > 0
  }

  /** Whether it has committed all inputs, so that only totals or a check can show what is missing. */
  get hasCommittedAll(): boolean {
    return this.#inputs.every(this.#round.service.effects.isCommitted)
  }

  /** Whether all inputs are done or parked in spite of the fault. */
  get isDone(): boolean {
    return this.hasCommittedAll && this.#early.length === 0 && this.#round.service.effects.judge.hasExactTotals
  }

  /** The process stays down until the faults end, and what it has only in memory is lost. */
  kill({ isAnyProcess = false } = {}): void {
    const { service, program, isOver } = this.#round
    const early = this.#early
    if (early.length > 0)
      service.timeline.add(
        'samsa',
        `finds ${namesOf(early)} ${service.effects.doneWord(early[0]!)}, but without output`,
      )
    if ((isAnyProcess || !this.hasExited) && !isOver) program.processes.kill(true)
  }

  get #now() {
    const { activity } = this.#round.program
    return { life: activity.lifeOf(1), committedAtMs: activity.committedAtMs }
  }

  get #inputs(): readonly Input[] {
    return this.#round.service.ledger.inputs.slice(this.#first)
  }

  get #early(): readonly Input[] {
    const { effects } = this.#round.service
    return this.#inputs.filter((input) => effects.isCommitted(input) && effects.mayLack(input))
  }
}
