/** Applies `--accepted` to the round that is being played. Its damage is noted and not thrown, so that the rest is still judged. */

import { secrets } from '../../../../real/secrets/secrets.ts'
import { type AcceptedEntry, acceptedBy } from '../../../../verdicts/findings/accepted.ts'
import type { Damage } from '../../../../verdicts/findings/failure.ts'
import type { Cell } from '../../../../verdicts/sites/site-table.ts'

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
