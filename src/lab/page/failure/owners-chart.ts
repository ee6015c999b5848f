/**
 * Charts the owners of each partition over time. A partition has a row for each group, which has more than one line
 * only if members owned it at the same time.
 */

import type { Ownership } from '../../recording/owners.ts'
import type { RecordedRun } from '../../recording/plans/record-run.ts'
import { element } from '../elements.ts'

const COLOURS = 6
/** A bar shows its member's name if it takes this share of the width for each letter. */
const SHARE_PER_LETTER = 0.014

const seconds = (us: number): string => `${(us / 1_000_000).toFixed(3)} s`

/** The position of a time in the chart, which runs from shortly before the first assignment to the end of the run. */
export function shareOf({ ownerships, endUs }: RecordedRun, atUs: number): number {
  const firstUs = Math.min(endUs - 1, ...ownerships.map(({ fromUs }) => fromUs))
  return Math.min(1, Math.max(0, 1 - (endUs - atUs) / (1.02 * (endUs - firstUs))))
}

/** The row of the `shown` partition comes first. The cursor is at `--at`, which the caller sets on `place`. */
export function drawOwners(place: HTMLElement, run: RecordedRun, shown: string | undefined): void {
  const { ownerships, endUs } = run
  const members = [...new Set(ownerships.map(({ client }) => client))].sort()
  const colourOf = (member: string): string => `var(--key-${members.indexOf(member) % COLOURS})`
  const barOf = ({ client, partition, fromUs, untilUs }: Ownership): HTMLElement => {
    const title = `${client} owns ${partition} from ${seconds(fromUs)} to ${seconds(Math.min(untilUs, endUs))}`
    const left = shareOf(run, fromUs)
    const right = shareOf(run, untilUs)
    const bar = element('i', { title, role: 'img' }, right - left > client.length * SHARE_PER_LETTER ? client : '')
    Object.assign(bar.style, {
      left: `${100 * left}%`,
      width: `${100 * (right - left)}%`,
      background: colourOf(client),
    })
    return bar
  }
  const legend = members.map((member) => {
    const chip = element('b', {}, member)
    chip.style.background = colourOf(member)
    return chip
  })
  const names = new Set([shown, ...ownerships.map(({ partition }) => partition)])
  const groups = [...new Set(members.map((member) => run.groups.get(member)))]
  const rows = [...names].flatMap((name) =>
    groups.flatMap((group) => {
      const lines = linesOf(
        ownerships.filter(({ partition, client }) => partition === name && run.groups.get(client) === group),
      )
      const label = groups.length > 1 && group !== undefined ? `${name} in ${group}` : `${name}`
      return lines.flatMap((line, index) => [
        element('span', {}, index === 0 ? label : ''),
        element('div', {}, ...line.map(barOf)),
      ])
    }),
  )
  const firstUs = Math.min(endUs, ...ownerships.map(({ fromUs }) => fromUs))
  const range = ` ${seconds(firstUs)} to ${seconds(endUs)}; hatched: no member`
  place.replaceChildren(element('span', {}, 'Members'), element('p', {}, ...legend, range), ...rows)
}

/** Puts each ownership on the first line on which it overlaps no other. */
function linesOf(ownerships: readonly Ownership[]): readonly (readonly Ownership[])[] {
  const lines: Ownership[][] = []
  for (const ownership of ownerships) {
    const line = lines.find((each) => each.at(-1)!.untilUs <= ownership.fromUs)
    if (line === undefined) lines.push([ownership])
    else line.push(ownership)
  }
  return lines
}
