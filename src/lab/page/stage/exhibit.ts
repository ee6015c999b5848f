/** Draws the lesson's exhibit under the picture. */

import type { Phrase } from '../../lessons/exhibit.ts'
import { element, elementOf, redraw } from '../elements.ts'
import type { StageMoment } from './row.ts'

export function drawExhibit({ lab, run, atUs }: StageMoment): void {
  const { exhibit } = lab.lesson
  const items = exhibit?.itemsAt(run, atUs) ?? []
  const place = elementOf('exhibits')
  const show = (tag: 'b' | 'span', { text, look }: Phrase) => element(tag, { className: look ?? '' }, lab.say(text))
  place.className = exhibit?.layout ?? ''
  redraw(place, [lab.display.language, items], () =>
    items.map(({ name, figure, phrases }) =>
      element(
        'div',
        {},
        element('span', { className: 'name' }, lab.say(name)),
        show('b', figure),
        element('p', {}, ...phrases.flatMap((each) => [show('span', each), ' '])),
      ),
    ),
  )
}
