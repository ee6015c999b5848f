/**
 * Charts the owners of each partition over time, as the members saw it. Each partition has a row, with a line for each
 * member.
 */

import type { RecordedRun } from '../../recording/record-run.ts'
import { element } from '../elements.ts'

const COLOURS = 6

/** Time runs from the start of the run to its end. The cursor is at `--at`, which the caller sets on `place`. */
export function drawOwners(place: HTMLElement, { ownerships, endUs }: RecordedRun): void {
  const members = [...new Set(ownerships.map(({ client }) => client))].sort()
  const colourOf = (member: string): string => `var(--colour-${members.indexOf(member) % COLOURS})`
  const seconds = (us: number): string => (us / 1_000_000).toFixed(3)
  const legend = members.map((member) => {
    const chip = element('b', {}, member)
    chip.style.background = colourOf(member)
    return chip
  })
  const rows = [...new Set(ownerships.map(({ partition }) => partition))].flatMap((name) => {
    const spans = ownerships.filter(({ partition }) => partition === name)
    const bars = spans.map(({ client, fromUs, untilUs }) => {
      const toUs = Math.min(untilUs, endUs)
      const title = `${client} owns ${name} from ${seconds(fromUs)} s to ${seconds(toUs)} s`
      const bar = element('i', { title, role: 'img' })
      bar.style.left = `${(100 * fromUs) / endUs}%`
      bar.style.width = `${(100 * (toUs - fromUs)) / endUs}%`
      bar.style.top = `${(100 * members.indexOf(client)) / members.length}%`
      bar.style.height = `${100 / members.length}%`
      bar.style.background = colourOf(client)
      return bar
    })
    return [element('span', {}, name), element('div', {}, ...bars)]
  })
  place.hidden = members.length === 0
  place.replaceChildren(element('span', {}, 'Owners'), element('p', {}, ...legend), ...rows)
}
