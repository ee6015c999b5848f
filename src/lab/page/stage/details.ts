/**
 * The details under the picture, and the buttons that open them. A lesson says which are open at first. The tall ones
 * replace each other, so that the picture stays in view.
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
  #open: ReadonlySet<Detail> = new Set()

  constructor(lab: Lab) {
    this.#lab = lab
    for (const detail of places.keys())
      elementOf(`show-${detail}`).addEventListener('click', () => this.#toggle(detail))
  }

  /** Shows and hides the details' elements, and returns the details that are open. */
  draw(): ReadonlySet<Detail> {
    const { lesson, scene, t } = this.#lab
    if (lesson !== this.#lesson) this.#open = new Set(lesson.details)
    this.#lesson = lesson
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

  #toggle(detail: Detail): void {
    const others = [...this.#open].filter((other) => other !== detail)
    const kept = others.filter((other) => other === 'metrics' || detail === 'metrics')
    this.#open = new Set(this.#open.has(detail) ? others : [...kept, detail])
    this.#lab.show({})
  }
}
