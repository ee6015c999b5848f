/**
 * The details under the picture, and the buttons that open them. A lesson says which are open at first. The tall ones
 * replace each other, so that the picture stays in view, and presenter mode starts without them.
 */

import type { Detail, Lesson } from '../../lessons/lesson.ts'
import { elementOf, write } from '../elements.ts'
import type { Lab } from '../lab.ts'

/** The id of each detail's element. */
const places: ReadonlyMap<Detail, string> = new Map([
  ['metrics', 'metrics'],
  ['bytes', 'bytes'],
  ['logs', 'rows'],
  ['messages', 'diagram'],
  ['metadata', 'metadata'],
])

export class Details {
  readonly #lab: Lab
  #lesson: Lesson | undefined
  #isPresenting = false
  #revealedAtUs: number | undefined
  #open: ReadonlySet<Detail> = new Set()

  constructor(lab: Lab) {
    this.#lab = lab
    for (const detail of places.keys())
      elementOf(`show-${detail}`).addEventListener('click', () => this.#toggle(detail))
  }

  /** Shows and hides the details' elements, and returns the details that are open. */
  draw(isPresenting: boolean): ReadonlySet<Detail> {
    const { lesson, scene, t } = this.#lab
    this.#follow(isPresenting)
    for (const [detail, id] of places) {
      elementOf(id).hidden = !this.#open.has(detail)
      elementOf(`show-${detail}`).ariaPressed = String(this.#open.has(detail))
    }
    elementOf('show-bytes').hidden = lesson.inspector === undefined
    // On a single node, nothing happens in the metadata log.
    elementOf('show-metadata').hidden = scene.nodes.length === 1
    write(elementOf('show-logs'), scene.view.kind === 'owners' ? t('Owners', '담당 기록') : t('Logs', '로그'))
    return this.#open
  }

  /** Reacts to another lesson, to presenter mode, and to "Show me", whose answer may be in the bytes. */
  #follow(isPresenting: boolean): void {
    const { lesson, display } = this.#lab
    const { revealedAtUs } = display
    if (lesson !== this.#lesson || isPresenting !== this.#isPresenting)
      this.#open = new Set(lesson.details?.filter((detail) => !isPresenting || detail === 'metrics'))
    if (lesson.inspector !== undefined && revealedAtUs !== undefined && revealedAtUs !== this.#revealedAtUs)
      this.#open = new Set(['bytes'])
    this.#lesson = lesson
    this.#isPresenting = isPresenting
    this.#revealedAtUs = revealedAtUs
  }

  #toggle(detail: Detail): void {
    const others = [...this.#open].filter((other) => other !== detail)
    const kept = others.filter((other) => other === 'metrics' || detail === 'metrics')
    this.#open = new Set(this.#open.has(detail) ? others : [...kept, detail])
    this.#lab.show({})
  }
}
