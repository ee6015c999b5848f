/** The moving picture of a cluster, as an SVG element that fills its place. `lab/motion` decides what is in it. */

import { type Film, filmOf } from '../../motion/film/film.ts'
import { subjectOfScene } from '../../motion/film/scene-subject.ts'
import type { Subject } from '../../motion/film/subject.ts'
import { frameOf } from '../../motion/frame/frame.ts'
import type { PictureOptions } from '../../motion/parts.ts'
import { rounded, type Shape } from '../../motion/shape.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { drawShapes, newSvg } from '../svg.ts'

export class ClusterPicture {
  readonly #svg = newSvg()
  readonly #place: HTMLElement
  readonly #hasButtons: boolean
  readonly #reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')
  #shown:
    | {
        readonly run: RecordedScene | Subject
        readonly film: Film
        readonly atUs: number
        readonly options: PictureOptions
      }
    | undefined
  /** Kept by an observer, because measuring in each frame would force a layout. */
  #size: { readonly width: number; readonly height: number } | undefined

  /** `onMachine` is called with a node's id or a client's name when the user chooses that machine. */
  constructor(place: HTMLElement, onMachine?: (who: string, anchor: Element) => void) {
    this.#place = place
    this.#hasButtons = onMachine !== undefined
    this.#svg.classList.add('cluster')
    this.#svg.role = this.#hasButtons ? 'group' : 'img'
    place.append(this.#svg)
    const choose = (event: Event): void => {
      const { target } = event
      const who = target instanceof SVGElement ? target.dataset['machine'] : undefined
      if (who === undefined || onMachine === undefined) return
      event.preventDefault()
      event.stopPropagation()
      onMachine(who, target as SVGElement)
    }
    this.#svg.addEventListener('click', choose)
    this.#svg.addEventListener('keydown', (event) => event.key === 'Enter' && choose(event))
    this.#reducedMotion.addEventListener('change', () => this.#render())
    // The next frame, because a narrow picture changes the size that is being observed.
    new ResizeObserver(() =>
      requestAnimationFrame(() => {
        this.#size = undefined
        this.#render()
      }),
    ).observe(place)
  }

  draw(run: RecordedScene | Subject, atUs: number, options: PictureOptions): void {
    const film = this.#shown?.run === run ? this.#shown.film : filmOf('scene' in run ? subjectOfScene(run) : run)
    if (film !== this.#shown?.film) this.#size = undefined
    this.#shown = { run, film, atUs, options }
    this.#render()
  }

  /** The cursor after `elapsedUs` of playing. It moves slowly while records are on the network. */
  advance(atUs: number, elapsedUs: number): number {
    return this.#shown?.film.pace.advance(atUs, elapsedUs) ?? atUs + elapsedUs
  }

  #render(): void {
    this.#size ??= { width: this.#place.clientWidth, height: this.#place.clientHeight }
    if (this.#shown === undefined || this.#size.width === 0) return
    const { film, atUs, options } = this.#shown
    const { width, height, isNarrow, shapes } = frameOf(film, atUs, {
      ...options,
      ...this.#size,
      isStill: this.#reducedMotion.matches,
    })
    const svg = this.#svg
    const viewBox = `0 0 ${rounded(width)} ${rounded(height)}`
    if (svg.getAttribute('viewBox') !== viewBox) svg.setAttribute('viewBox', viewBox)
    svg.classList.toggle('narrow', isNarrow)
    svg.ariaLabel = options.language === 'ko' ? '클러스터와 클라이언트' : 'The cluster and its clients'
    drawShapes(svg, this.#hasButtons ? shapes.map(withRole) : shapes)
  }
}

/** A screen reader gets the machines as buttons, whose labels include their status. */
function withRole(shape: Shape): Shape {
  if (shape.tag === 'text') return { ...shape, attributes: { ...shape.attributes, 'aria-hidden': 'true' } }
  if (!('data-machine' in shape.attributes)) return shape
  return { ...shape, attributes: { ...shape.attributes, role: 'button', tabindex: 0, 'aria-haspopup': 'dialog' } }
}
