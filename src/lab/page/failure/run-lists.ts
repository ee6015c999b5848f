/** Two lists of events: the few that led to the violation, and all events around the cursor. */

import { instant } from '../../../render/figures.ts'
import type { RunEntry } from '../../../sim/run/verdict.ts'
import { button } from '../elements.ts'

export interface ListedMoment {
  readonly entries: readonly RunEntry[]
  readonly atUs: number
  readonly goTo: (atUs: number) => void
  /** The entry at which the invariant was violated. */
  readonly last?: RunEntry | undefined
}

/** How many entries are shown before and after the cursor. */
const BEFORE = 7
const AFTER = 3

/** Draws the entries around the cursor, and marks the last one that has happened. */
export function drawSteps(list: HTMLElement, { entries, atUs, ...rest }: ListedMoment): void {
  const next = entries.findIndex((entry) => entry.atUs > atUs)
  const count = next < 0 ? entries.length : next
  drawEntries(list, { ...rest, atUs, entries: entries.slice(Math.max(0, count - BEFORE), count + AFTER) })
}

/** Draws each entry with its time, and a click moves the cursor there. The list is redrawn only after a change. */
export function drawEntries(list: HTMLElement, { entries, atUs, goTo, last }: ListedMoment): void {
  const current = entries.findLast((entry) => entry.atUs <= atUs)
  const all = last === undefined ? entries : [...entries, last]
  const text = JSON.stringify([all, all.indexOf(current!), atUs >= (last?.atUs ?? Number.POSITIVE_INFINITY)])
  if (list.dataset['text'] === text) return
  list.dataset['text'] = text
  const items = all.map((entry) => {
    const item = document.createElement('li')
    const time = button(instant(entry.atUs).replace(/\d{3} s$/, ''), () => goTo(entry.atUs), { className: 'link' })
    const who = document.createElement('b')
    who.textContent = entry.who
    item.append(time, ' ', who, ` ${entry.what}`)
    const kind = entry === last ? 'violation' : entry.fault === undefined ? '' : 'fault'
    item.className = `${kind}${entry.atUs > atUs ? ' later' : ''}${entry === current ? ' current' : ''}`
    return item
  })
  list.replaceChildren(...items)
  list.scrollTop = list.scrollHeight
}
