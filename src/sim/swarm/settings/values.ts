/** Draws broker settings from lists of values. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Settings } from '../draft.ts'

/** Each setting with the values that it can take. Repeat a value to make it more likely. */
type Choices = Readonly<Record<string, readonly (number | string)[]>>

/** Gives every setting one of its values. */
export function always(choose: Chooser, choices: Choices): Settings {
  return sometimes(choose, 1, choices)
}

/** Gives each setting one of its values in one of `oneIn` plans. Otherwise it keeps its default. */
export function sometimes(choose: Chooser, oneIn: number, choices: Choices): Settings {
  const chosen = Object.entries(choices).filter(([name]) => choose.oneIn(`${name}.is-set`, oneIn))
  return Object.fromEntries(chosen.map(([name, values]) => [name, String(choose.pick(name, values))]))
}
