/** Marks the glossary's terms in a text, and shows a term's definition on hover, focus and tap. */

import { glossary, splitAtTerms } from '../lessons/glossary.ts'
import { element, elementOf } from './elements.ts'
import type { Lab } from './lab.ts'

/** Between the definition and the window's edge, in pixels. */
const MARGIN = 8

/** The children of an element that shows this text. */
export function withTerms(lab: Lab, text: string): readonly (Node | string)[] {
  return splitAtTerms(text, lab.display.language).map(({ text, term }) => {
    if (term === undefined) return text
    const marked = element('span', { className: 'term', tabIndex: 0 }, text)
    marked.dataset['term'] = String(glossary.indexOf(term))
    return marked
  })
}

export function connectTerms(lab: Lab): void {
  const definition = elementOf('definition')
  let explained: HTMLElement | undefined
  const explain = (target: EventTarget | null): void => {
    if (target instanceof Node && definition.contains(target)) return
    explained?.removeAttribute('aria-describedby')
    explained = target instanceof HTMLElement && target.matches('.term') ? target : undefined
    definition.hidden = explained === undefined
    if (explained === undefined) return
    const { name, meaning } = glossary[Number(explained.dataset['term'])]!
    // Students read Kafka's documentation in English, so they need both names.
    definition.replaceChildren(element('b', {}, lab.t(name.en, `${name.ko} (${name.en})`)), lab.say(meaning))
    explained.setAttribute('aria-describedby', definition.id)
    placeNear(definition, explained.getBoundingClientRect())
  }
  for (const type of ['pointerover', 'focusin', 'click'])
    document.addEventListener(type, ({ target }) => explain(target))
  document.addEventListener('keydown', () => explain(null))
  document.addEventListener('scroll', () => explain(explained ?? null), { capture: true })
}

/** Below the term if there is room, otherwise above it. */
function placeNear(definition: HTMLElement, term: DOMRect): void {
  const { offsetWidth: width, offsetHeight: height } = definition
  const right = document.documentElement.clientWidth - MARGIN
  const fitsBelow = term.bottom + height + MARGIN <= innerHeight
  definition.style.left = `${Math.max(MARGIN, Math.min(term.left - MARGIN, right - width))}px`
  definition.style.top = `${fitsBelow ? term.bottom + 2 : term.top - height - 2}px`
}
