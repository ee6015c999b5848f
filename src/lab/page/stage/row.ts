/** One row of the stage: a card that names the row's subject, and a strip. */

import type { Batch } from '../../recording/change.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { openMachineMenu } from '../dialogs/act-menus.ts'
import { openBatch } from '../dialogs/batch-dialog.ts'
import { button, element, write } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { newSvg } from '../svg.ts'
import { roomOf, Strip, type StripRoom } from './strip.ts'

export interface StageMoment {
  readonly lab: Lab
  readonly run: RecordedScene
  /** The branch that it is compared with. */
  readonly other: RecordedScene | undefined
  readonly atUs: number
}

/** What a view wants a row to show. */
export interface RowContent {
  readonly name: string
  readonly status: string
  readonly look: string
  /** The machine that the card's buttons act on. */
  readonly who?: string
  readonly badge?: { readonly text: string; readonly look: string } | undefined
  /** The batches that can be inspected. */
  readonly batches?: readonly Batch[] | undefined
  /** Draws the strip, and returns a text description of it. */
  readonly paint: (strip: Strip) => string
}

export class Row {
  readonly element: HTMLElement
  readonly #lab: Lab
  readonly #name = element('h2')
  readonly #status = element('span', { className: 'status' })
  readonly #badge = element('span')
  readonly #kill = button('', () => this.#lab.killOrStart(this.#content!.who!), { className: 'kill' })
  readonly #more = button('▾', (more) => openMachineMenu(this.#lab, this.#content!.who!, more), {
    className: 'more',
    ariaHasPopup: 'dialog',
  })
  readonly #svg = newSvg()
  readonly #ruler = element('canvas').getContext('2d')!
  #content: RowContent | undefined
  /** While the lab plays, the strip is measured again only after its size has changed. */
  #room: StripRoom | undefined

  constructor(lab: Lab) {
    this.#lab = lab
    const card = element(
      'div',
      { className: 'card' },
      element('div', {}, this.#name, this.#kill, this.#more),
      element('div', {}, this.#status, this.#badge),
    )
    this.element = element('article', {}, card, element('div', { className: 'strip' }, this.#svg))
    new ResizeObserver(() => {
      this.#room = undefined
    }).observe(this.#svg.parentElement!)
    this.#svg.addEventListener('click', ({ target }) => {
      const { offset } = (target as SVGElement).dataset
      this.#inspect((batch) => String(batch.baseOffset) === offset)
    })
    this.#svg.addEventListener('keydown', (event) => {
      if (event.key !== 'Enter') return
      event.preventDefault()
      this.#inspect(() => true)
    })
  }

  drawCard(content: RowContent): void {
    const { name, status, look, who, badge, batches } = content
    const { t } = this.#lab
    this.#content = content
    this.element.className = look
    write(this.#name, name)
    write(this.#status, status)
    write(this.#badge, badge?.text ?? '')
    this.#badge.className = badge?.look ?? ''
    const action = this.#lab.holdsOn(who ?? '').length > 0 ? t('Start', '시작') : t('Kill', '강제 종료')
    write(this.#kill, action)
    Object.assign(this.#kill, { hidden: who === undefined, ariaLabel: `${action}: ${name}` })
    Object.assign(this.#more, { hidden: who === undefined, ariaLabel: `${t('More actions', '다른 동작')}: ${name}` })
    this.#svg.tabIndex = batches === undefined ? -1 : 0
  }

  /** Call this after all cards are drawn, when the strip's size is known. */
  drawStrip(): void {
    if (this.#room === undefined || !this.#lab.player.isPlaying) this.#room = roomOf(this.#svg)
    const strip = new Strip(this.#svg, this.#ruler, this.#room, this.#lab.scene.view.kind !== 'owners')
    strip.finish(`${this.#content!.name}: ${this.#content!.paint(strip)}`)
  }

  #inspect(isMeant: (batch: Batch) => boolean): void {
    const batches = this.#content?.batches ?? []
    const index = batches.findLastIndex(isMeant)
    if (index >= 0) openBatch(this.#lab, batches, index)
  }
}
