/**
 * The steps of a guided lesson, with its two buttons. Send adds a record to the script and plays until it has arrived.
 * Next reveals one more part of the picture. The keys of a presentation remote alternate between the two.
 */

import type { Guide as Plan } from '../lessons/lesson.ts'
import type { PictureOptions } from '../motion/parts.ts'
import { ACTS_MAX } from '../script/act.ts'
import { button, element, elementOf, redraw, write } from './elements.ts'
import type { Lab } from './lab.ts'

/** The virtual time in which a record reaches its consumer, even if the producer must connect first. */
const JOURNEY_MS = 500
/** By then the consumer group has formed. */
const RESTART_US = 3_000_000

export class Guide {
  readonly #lab: Lab
  #plan: Plan | undefined
  #step = 0
  #hasSentInStep = false
  /** Whether a record was sent and its run is still being computed. */
  #isWaiting = false

  constructor(lab: Lab) {
    this.#lab = lab
    elementOf('send').addEventListener('click', () => this.#send())
    elementOf('next-step').addEventListener('click', () => this.#next())
    // This runs before the usual shortcuts, so that a key that opens the next lesson does not also act there.
    window.addEventListener('keydown', (event) => this.#onKey(event), { capture: true })
  }

  /** What the picture shows in this step. */
  get parts(): Pick<PictureOptions, 'shows' | 'focus'> {
    const steps = this.#plan?.steps.slice(0, this.#step + 1)
    return { shows: steps?.flatMap(({ adds }) => adds), focus: steps?.at(-1)?.adds.slice(0, 1) }
  }

  draw(): void {
    const { lesson, display, branches, player, say, t } = this.#lab
    if (lesson.guide !== this.#plan) {
      this.#step = 0
      this.#hasSentInStep = false
      this.#isWaiting = false
    }
    this.#plan = lesson.guide
    document.body.classList.toggle('guided', this.#plan !== undefined)
    elementOf('guide').hidden = this.#plan === undefined
    if (this.#plan === undefined) return
    const { steps } = this.#plan
    const next = steps[this.#step + 1]
    const nextName = next === undefined ? t('Next lesson', '다음 레슨') : `${t('Next', '다음')}: ${say(next.term)}`
    write(elementOf('next-step'), `${nextName} →`)
    const hasArrived = this.#hasSentInStep && !this.#isWaiting && !player.isPlaying
    elementOf('send').className = hasArrived ? '' : 'primary'
    elementOf('next-step').className = hasArrived ? 'primary' : ''
    redraw(elementOf('guide-steps'), [display.language, this.#step], () =>
      steps.map(({ term, caption }, index) => {
        const title = button(say(term), () => this.#goTo(index))
        title.prepend(element('span', { className: 'number' }, String(index + 1)))
        const ariaCurrent = index === this.#step ? 'step' : null
        return element('li', { ariaCurrent }, title, element('p', {}, say(caption)))
      }),
    )
    if (!this.#isWaiting || branches.complete === undefined) return
    this.#isWaiting = false
    player.playUntil(player.atUs + JOURNEY_MS * 1000)
  }

  #send(): void {
    const lab = this.#lab
    const { keys } = this.#plan!
    lab.player.pause()
    if (lab.done.acts.length >= ACTS_MAX || lab.atMs + JOURNEY_MS > lab.scene.endMs) {
      // The run is full, so it starts again with an empty topic.
      lab.player.goTo(RESTART_US)
      lab.change({ acts: [] })
    }
    const key = keys[lab.done.acts.length % keys.length]!
    lab.act({ kind: 'send', who: lab.scene.producers[0]!.name, count: 1, key }, lab.atMs + 1)
    this.#hasSentInStep = true
    this.#isWaiting = true
    lab.show({})
  }

  #next(): void {
    if (this.#step + 1 < this.#plan!.steps.length) this.#goTo(this.#step + 1)
    else this.#lab.turnTo(1)
  }

  #goTo(step: number): void {
    this.#step = Math.max(0, step)
    this.#hasSentInStep = false
    this.#lab.show({})
  }

  #onKey(event: KeyboardEvent): void {
    const { key, target, ctrlKey, metaKey, altKey } = event
    if (this.#plan === undefined || ctrlKey || metaKey || altKey || document.querySelector('dialog') !== null) return
    if (key === ' ' && target instanceof HTMLButtonElement) return
    if (key === ' ' || key === '.') this.#send()
    else if (key === 'ArrowLeft' || key === 'PageUp') this.#goTo(this.#step - 1)
    else if (key === 'ArrowRight' || key === 'PageDown') this.#hasSentInStep ? this.#next() : this.#send()
    else return
    event.preventDefault()
    event.stopPropagation()
  }
}
