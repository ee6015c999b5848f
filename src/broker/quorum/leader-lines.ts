/** Logs which controller leads the quorum, or that none does. An election produces one line, even with several rounds, and none with one voter. */

import type { Clock } from '../../world/clock.ts'
import type { Observer } from '../observe/observer.ts'
import type { QuorumLeader, QuorumListener } from './quorum.ts'

export interface LeaderLinesOptions {
  readonly clock: Clock
  readonly observer: Observer
  /** The ids of the current voters. */
  readonly voters: () => readonly number[]
}

/** The delay between a leader change and its log line. Most elections finish within it. */
const PAUSE_US = 3_000_000

export class LeaderLines implements QuorumListener {
  readonly #options: LeaderLinesOptions
  #leaderId = -1
  #loggedId: number | undefined
  #isWaiting = false

  constructor(options: LeaderLinesOptions) {
    this.#options = options
  }

  leaderChanged({ leaderId }: QuorumLeader): void {
    this.#leaderId = leaderId
    if (this.#isWaiting || this.#options.voters().length === 1) return
    this.#isWaiting = true
    this.#options.clock.setTimer(PAUSE_US, () => {
      this.#isWaiting = false
      this.#log()
    })
  }

  #log(): void {
    if (this.#leaderId === this.#loggedId) return
    this.#loggedId = this.#leaderId
    const { observer } = this.#options
    const voters = this.#options.voters()
    if (this.#leaderId >= 0) return observer.info(`controller ${this.#leaderId} leads the quorum`)
    if (voters.length === 0) return
    const majority = (voters.length >> 1) + 1
    observer.warn(
      `no controller leads the quorum, so metadata cannot change: ${majority} of the controllers ${voters.join(', ')} must run and reach one another`,
    )
  }
}
