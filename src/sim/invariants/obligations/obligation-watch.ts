/** Runs the obligations of one node: hands them what happens, and has them look several times a second while it serves. */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'
import type { BrokerEvent } from '../../../broker/observe/events.ts'
import type { DiskOperation } from '../../devices/sim-disk/disk-faults.ts'
import type { SeenRequest, SeenResponse } from '../../facts/wire-tap.ts'
import type { Obligation, Obliged } from './obligation.ts'
import { newObligations } from './table.ts'

/** Between two looks, in microseconds of the run. */
const LOOK_US = 250_000

export interface ObligationBase extends Omit<Obliged, 'broken' | 'logsSyncedUs'> {
  isServing(): boolean
  /** As `quietSinceUs`, for what a full disk is no excuse for. */
  quietButForRoomSinceUs(): number
  /** Whom the obligation of that name tells. */
  broken(name: string): Obliged['broken']
}

interface Watched {
  readonly obligation: Obligation
  readonly obliged: Obliged
}

export class ObligationWatch {
  readonly #base: ObligationBase
  readonly #watched: readonly Watched[]
  #nextLookUs = 0
  #logsSyncedUs = 0

  constructor(base: ObligationBase) {
    this.#base = base
    this.#watched = newObligations().map((obligation) => ({
      obligation,
      obliged: {
        ...base,
        ...(obligation.needsNoRoom === true ? { quietSinceUs: () => base.quietButForRoomSinceUs() } : {}),
        logsSyncedUs: () => this.#logsSyncedUs,
        broken: base.broken(obligation.name),
      },
    }))
  }

  onEvent(event: BrokerEvent): void {
    for (const { obligation, obliged } of this.#watched) obligation.onEvent?.(obliged, event)
  }

  /** The broker asks something of its disk. */
  onDisk({ kind, path }: Pick<DiskOperation, 'kind' | 'path'>): void {
    if (kind === 'sync' && path.includes('/') && !path.startsWith(METADATA_DIRECTORY)) {
      this.#logsSyncedUs = this.#base.nowUs()
    }
  }

  onRequest(request: SeenRequest): void {
    for (const { obligation, obliged } of this.#watched) obligation.onRequest?.(obliged, request)
  }

  onResponse(response: SeenResponse): void {
    for (const { obligation, obliged } of this.#watched) obligation.onResponse?.(obliged, response)
  }

  /** Between two events. */
  afterEvent(): void {
    const nowUs = this.#base.nowUs()
    if (nowUs < this.#nextLookUs) return
    this.#nextLookUs = nowUs + LOOK_US
    if (!this.#base.isServing()) return
    for (const { obligation, obliged } of this.#watched) obligation.check?.(obliged)
  }
}
