/** What a user's extension adds to one round of a property of a part, or of its own. */

import { Guard } from '../../extension/guard.ts'
import { loadExtension } from '../../extension/load-extension.ts'
import { rulesWith } from '../../sim/mutants/mutant.ts'
import type { Description, Property } from '../harness/property.ts'
import { ownProperty } from './own-property.ts'

export class ExtendedRound {
  /** Each case loads the file again, so that it depends on no earlier case. */
  readonly property: Property
  /** The counters of all cases. */
  readonly counts = new Map<string, number>()
  #guard: Guard

  /** `mutant` is known, to the file or to samsa. @throws {ExtensionError} */
  constructor(file: string, described: Description, mutant: string | null) {
    const newGuard = () => new Guard(loadExtension(file), this.counts)
    this.#guard = newGuard()
    const own = this.#guard.extension.properties.find(({ name }) => name === described.name)
    const property = own === undefined ? (described as Property) : ownProperty(own, () => this.#guard)
    this.property = {
      ...property,
      check: (input, context) => {
        // The round has no verdict any more, so shrinking it would be a waste.
        if (this.mistake !== undefined) return
        this.#guard = newGuard()
        const rules = mutant === null ? context.rules : rulesWith(this.#guard.planted(mutant)!)
        return property.check(input, { ...context, rules })
      },
    }
  }

  /** The first mistake in the extension's code. */
  get mistake(): string | undefined {
    return this.#guard.mistake?.message
  }
}
