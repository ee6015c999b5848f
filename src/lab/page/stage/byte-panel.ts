/** The detail "Bytes": the lesson's newest sample at the cursor. Its buttons move the cursor from sample to sample. */

import type { ByteView, Inspector, Sample } from '../../lessons/inspector.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { button, elementOf, redraw, write } from '../elements.ts'
import type { Lab } from '../lab.ts'
import { ByteDump } from './byte-dump.ts'
import type { StageMoment } from './row.ts'

interface Choice {
  readonly kind: string
  readonly view: number
  readonly focus?: string
}

export class BytePanel {
  readonly #lab: Lab
  readonly #dump: ByteDump
  readonly #kinds = elementOf<HTMLSelectElement>('byte-kind')
  #choice: Choice = { kind: '', view: 0 }
  #inspector: Inspector | undefined
  #revealedAtUs: number | undefined
  #run: RecordedScene | undefined
  #samples: readonly Sample[] = []
  /** The sample that a button went to. It stays until the cursor moves, although newer ones may have begun. */
  #picked: { readonly sample: Sample; readonly atUs: number } | undefined
  #shown: { readonly sample: Sample; readonly isComplete: boolean; readonly views: readonly ByteView[] } | undefined

  constructor(lab: Lab) {
    this.#lab = lab
    this.#dump = new ByteDump(lab, (focus) => this.#choose({ ...this.#choice, focus }))
    this.#kinds.addEventListener('change', () => {
      this.#picked = undefined
      this.#choose({ kind: this.#kinds.value, view: this.#choice.view })
    })
    elementOf('byte-previous').addEventListener('click', () => this.#step(-1))
    elementOf('byte-next').addEventListener('click', () => this.#step(1))
  }

  draw({ run, atUs }: StageMoment, inspector: Inspector): void {
    const { say, t } = this.#lab
    this.#follow(run, inspector)
    const views = this.#viewsAt(atUs)
    const view = views[this.#choice.view] ?? views[0]
    const kinds = [...new Set([this.#choice.kind, ...this.#samples.map(({ kind }) => kind)])].sort()
    redraw(this.#kinds, kinds, () => kinds.map((kind) => new Option(kind)))
    this.#kinds.hidden = kinds.length === 1
    if (this.#kinds.value !== this.#choice.kind) this.#kinds.value = this.#choice.kind
    const names = views.map(({ name }) => say(name))
    redraw(elementOf('byte-views'), [names, view?.name], () =>
      names.map((name, index) =>
        button(name, () => this.#choose({ kind: this.#choice.kind, view: index }), {
          ariaPressed: String(views[index] === view),
        }),
      ),
    )
    write(
      elementOf('byte-caption'),
      view ? say(view.caption) : t('Nothing yet. Play, or press Next.', '아직 없습니다. 재생하거나 다음을 누르세요.'),
    )
    this.#dump.draw(view, this.#choice.focus)
  }

  /** Reacts to another lesson, another run, and "Show me". */
  #follow(run: RecordedScene, inspector: Inspector): void {
    const { revealedAtUs } = this.#lab.display
    if (inspector !== this.#inspector) this.#choice = { kind: inspector.kind, view: 0 }
    if (revealedAtUs !== undefined && revealedAtUs !== this.#revealedAtUs)
      this.#choice = { ...inspector.answer, kind: inspector.kind }
    if (run !== this.#run) {
      this.#samples = inspector.samplesOf(run)
      this.#picked = undefined
    }
    this.#inspector = inspector
    this.#revealedAtUs = revealedAtUs
    this.#run = run
  }

  #viewsAt(atUs: number): readonly ByteView[] {
    if (this.#picked?.atUs !== atUs) this.#picked = undefined
    const sample = this.#picked?.sample ?? this.#ofKind.findLast((each) => each.atUs <= atUs)
    const isComplete = (sample?.completeUs ?? 0) <= atUs
    if (sample !== this.#shown?.sample || isComplete !== this.#shown?.isComplete)
      this.#shown = sample && { sample, isComplete, views: sample.views(isComplete) }
    return this.#shown?.views ?? []
  }

  get #ofKind(): readonly Sample[] {
    return this.#samples.filter(({ kind }) => kind === this.#choice.kind)
  }

  #choose(choice: Choice): void {
    this.#choice = choice
    this.#lab.player.pause()
    this.#lab.show({})
  }

  #step(by: 1 | -1): void {
    const { player } = this.#lab
    const samples = this.#ofKind
    const sample = samples[(this.#shown ? samples.indexOf(this.#shown.sample) : -1) + by]
    if (sample === undefined) return
    // A link has whole milliseconds, and must not point before the sample.
    player.goTo(Math.ceil((sample.completeUs ?? sample.atUs) / 1000) * 1000)
    this.#picked = { sample, atUs: player.atUs }
    this.#choose(this.#choice)
  }
}
