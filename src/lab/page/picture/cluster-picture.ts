/**
 * The moving picture of a cluster, or a figure in its place, as an SVG element that fills its place. `lab/motion` and
 * `lab/figures` decide what is in it. A screen reader gets the machines as buttons, and the rest as lists.
 */

import { inBoth, type Language } from '../../bilingual.ts'
import { figureFrame } from '../../figures/drawing/figure-frame.ts'
import { type Figure, joinedWords, note } from '../../figures/figure.ts'
import { figureText } from '../../figures/figure-text.ts'
import { type Film, filmOf } from '../../motion/film/film.ts'
import { subjectOfScene } from '../../motion/film/scene-subject.ts'
import type { Subject } from '../../motion/film/subject.ts'
import { type Frame, frameOf } from '../../motion/frame/frame.ts'
import { NARROW_PX, type Size } from '../../motion/frame/layout.ts'
import type { PictureOptions } from '../../motion/parts.ts'
import { rounded, type Shape } from '../../motion/shape.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { element, redraw } from '../elements.ts'
import { drawShapes, newSvg } from '../svg.ts'

interface Shown {
  readonly language: Language
  readonly isFigure: boolean
  readonly frame: Frame
  /** What a screen reader gets. */
  readonly spoken: Figure
}

export class ClusterPicture {
  readonly #svg = newSvg()
  readonly #text = element('div', { className: 'spoken' })
  readonly #place: HTMLElement
  readonly #hasButtons: boolean
  readonly #reducedMotion = matchMedia('(prefers-reduced-motion: reduce)')
  #filmed: { readonly run: RecordedScene | Subject; readonly film: Film } | undefined
  #shownIn: ((size: Size) => Shown) | undefined
  /** Kept by an observer, because measuring in each frame would force a layout. */
  #size: Size | undefined

  /** `onMachine` is called with a node's id or a client's name when the user chooses that machine. */
  constructor(place: HTMLElement, onMachine?: (who: string, anchor: Element) => void) {
    this.#place = place
    this.#hasButtons = onMachine !== undefined
    this.#svg.classList.add('cluster')
    place.append(this.#svg, this.#text)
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

  /** With a figure, the cluster's machines are only a line of buttons. */
  draw(
    run: RecordedScene | Subject,
    atUs: number,
    options: PictureOptions,
    figureOf?: (isNarrow: boolean) => Figure,
  ): void {
    if (this.#filmed?.run !== run) {
      this.#filmed = { run, film: filmOf('scene' in run ? subjectOfScene(run) : run) }
      this.#size = undefined
    }
    const { film } = this.#filmed
    const { language } = options
    this.#shownIn = (size) => {
      const figure = figureOf?.(size.width < NARROW_PX)
      const frame =
        figure === undefined
          ? frameOf(film, atUs, { ...options, ...size, isStill: this.#reducedMotion.matches })
          : figureFrame(figure, { ...size, language, moment: { film, atUs } })
      return { language, isFigure: figure !== undefined, frame, spoken: figure ?? partitionNotes(film, atUs) }
    }
    this.#render()
  }

  /** Draws a figure that belongs to no run. */
  drawAlone(figure: Figure, language: Language): void {
    this.#shownIn = (size) => ({
      language,
      isFigure: true,
      frame: figureFrame(figure, { ...size, language }),
      spoken: figure,
    })
    this.#render()
  }

  /** The cursor after `elapsedUs` of playing. It moves slowly while records are on the network. */
  advance(atUs: number, elapsedUs: number): number {
    return this.#filmed?.film.pace.advance(atUs, elapsedUs) ?? atUs + elapsedUs
  }

  #render(): void {
    this.#size ??= { width: this.#place.clientWidth, height: this.#place.clientHeight }
    if (this.#shownIn === undefined || this.#size.width === 0) return
    const { language, isFigure, frame, spoken } = this.#shownIn(this.#size)
    const { width, height, isNarrow, shapes } = frame
    const svg = this.#svg
    const viewBox = `0 0 ${rounded(width)} ${rounded(height)}`
    if (svg.getAttribute('viewBox') !== viewBox) svg.setAttribute('viewBox', viewBox)
    svg.classList.toggle('narrow', isNarrow)
    svg.classList.toggle('figure', isFigure)
    svg.role = this.#hasButtons ? 'group' : 'img'
    svg.ariaLabel = (
      isFigure ? inBoth('Figure', '그림') : inBoth('The cluster and its clients', '클러스터와 클라이언트')
    )[language]
    drawShapes(svg, shapes.map(this.#hasButtons ? withRole : withImageRole))
    const passages = figureText(spoken, language)
    redraw(this.#text, passages, () =>
      passages.flatMap(({ lead, items }) => [
        element('p', {}, lead),
        ...(items.length > 0 ? [element('ul', {}, ...items.map((item) => element('li', {}, item)))] : []),
      ]),
    )
  }
}

/** A line for each partition that exists. */
function partitionNotes({ partitions }: Film, atUs: number): Figure {
  return [...partitions].flatMap(([name, recording]) => {
    const { leader, leaderEpoch, replicas, positions } = recording.pictureAt(atUs)
    if (leaderEpoch < 0) return []
    const parts = [
      inBoth(`Partition ${name}`, `파티션 ${name}`),
      leader < 0 ? inBoth('no leader', '리더 없음') : inBoth(`leader: broker ${leader}`, `리더: 브로커 ${leader}`),
      ...[...replicas].map(([node, { endOffset }]) =>
        inBoth(`log end on broker ${node}: ${endOffset}`, `브로커 ${node}의 로그 끝: ${endOffset}`),
      ),
      ...[...positions].map(([group, offset]) =>
        inBoth(`${group} has committed ${offset}`, `${group}의 커밋된 오프셋: ${offset}`),
      ),
    ]
    return note(joinedWords(parts, '; '))
  })
}

/** A shape may have a label only if it has a role. */
function withImageRole(shape: Shape): Shape {
  return 'aria-label' in shape.attributes ? { ...shape, attributes: { role: 'img', ...shape.attributes } } : shape
}

/** The label of a machine includes its status. */
function withRole(shape: Shape): Shape {
  if (shape.tag === 'text') return { ...shape, attributes: { ...shape.attributes, 'aria-hidden': 'true' } }
  if (!('data-machine' in shape.attributes)) return shape
  return { ...shape, attributes: { ...shape.attributes, role: 'button', tabindex: 0, 'aria-haspopup': 'dialog' } }
}
