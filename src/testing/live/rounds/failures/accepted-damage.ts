/** Applies `--accepted` to the round that is being played. Its damage is noted and not thrown, so that the rest is still judged. */

import { secrets } from '../../../../real/secrets/secrets.ts'
import { type AcceptedEntry, type AcceptedResult, acceptedBy } from '../../../../verdicts/findings/accepted.ts'
import type { Damage } from '../../../../verdicts/findings/failure.ts'
import { namesCell } from '../../../../verdicts/findings/finding-id.ts'
import { inState } from '../../../../verdicts/report/table-report.ts'
import type { Cell, SiteTable } from '../../../../verdicts/sites/site-table.ts'

export class AcceptedDamage {
  /** The entries that this round has needed. */
  readonly ids = new Set<string>()
  /** The kinds of accepted damage whose inputs are not yet excused. */
  readonly pending = new Set<Damage['kind']>()
  readonly #entries: readonly AcceptedEntry[]
  /** Undefined in the warm-up, which is the reference and must have no damage. */
  #cell: Cell | undefined

  constructor(entries: readonly AcceptedEntry[] = []) {
    this.#entries = entries
  }

  beginRound(cell: Cell): void {
    this.#cell = cell
    this.ids.clear()
    this.pending.clear()
  }

  hasSiteOf({ site }: Cell): boolean {
    return this.#entries.some(({ sites }) => sites.includes(site))
  }

  /** Notes the damage and returns true if an entry covers it. */
  readonly take = (damage: Damage): boolean => {
    if (this.#cell === undefined || this.#entries.length === 0) return false
    // An entry is copied from the output, where a secret in a name is hidden.
    const entry =
      acceptedBy(this.#entries, damage, this.#cell) ??
      acceptedBy(this.#entries, secrets.hideInData(damage), secrets.hideInData(this.#cell))
    if (entry === undefined) return false
    this.ids.add(entry.id)
    this.pending.add(damage.kind)
    return true
  }
}

/** `isWhole` says that the table has all cells of the service. Only then can it show that a site is gone. */
export function acceptedResults(
  entries: readonly Pick<AcceptedEntry, 'id' | 'reason'>[],
  table: SiteTable,
  isWhole: boolean,
): readonly AcceptedResult[] {
  const isAllPassed = table.length > 0 && inState(table, 'untried', 'failed').length === 0
  return entries.map(({ id, reason }) => {
    const count = table.filter(({ accepted }) => accepted?.includes(id)).length
    const own = table.filter((cell) => namesCell(id, cell))
    const isOver = own.length === 0 ? isWhole && isAllPassed : own.every(({ state }) => state === 'passed')
    return { id, reason, count, isStale: count === 0 && isOver }
  })
}
