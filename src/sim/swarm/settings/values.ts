/** Draws broker settings from lists of values. */

import type { Chooser } from '../../draws/chooser.ts'
import type { Settings } from '../draft.ts'

/** Each setting with the values that it can take. Repeat a value to make it more likely. */
type Choices<T = number | string> = Readonly<Record<string, readonly T[]>>

/** Gives every setting one of its values. */
export function always(choose: Chooser, choices: Choices): Settings {
  return sometimes(choose, 1, choices)
}

/** Gives each setting one of its values in one of `oneIn` plans. Otherwise it keeps its default. */
export function sometimes(choose: Chooser, oneIn: number, choices: Choices): Settings {
  return settingsOf(choose, oneIn, choices, (name, values) => choose.pick(name, values))
}

/**
 * As `sometimes`, for periods and for the sizes of pieces of work, where half the value costs twice the events. A value is
 * drawn in proportion to its size, so each takes about the same share of a campaign's events. Values are integers ≥ 1.
 */
export function byCost(choose: Chooser, oneIn: number, choices: Choices<number>): Settings {
  return settingsOf(choose, oneIn, choices, (name, values) => choose.weighted(name, values, (value) => value))
}

function settingsOf<T>(
  choose: Chooser,
  oneIn: number,
  choices: Choices<T>,
  draw: (name: string, values: readonly T[]) => T,
): Settings {
  const chosen = Object.entries(choices).filter(([name]) => choose.oneIn(`${name}.is-set`, oneIn))
  return Object.fromEntries(chosen.map(([name, values]) => [name, String(draw(name, values))]))
}
