/**
 * The lesson's metrics. Each shows its value at the cursor, its history up to there, and the same for the compared
 * branch.
 */

import type { Metric } from '../../metrics/table.ts'
import type { Shape } from '../../motion/shape.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { element, write } from '../elements.ts'
import { drawShapes, newSvg } from '../svg.ts'
import type { StageMoment } from './row.ts'

const SAMPLES = 100
const HEIGHT = 20

export class MetricTile {
  readonly element: HTMLElement
  readonly #metric: Metric
  readonly #name = element('span')
  readonly #value = element('b')
  readonly #compared = element('small')
  readonly #chart = newSvg()
  readonly #samples = new WeakMap<RecordedScene, number[]>()

  constructor(metric: Metric) {
    this.#metric = metric
    this.#chart.setAttribute('viewBox', `0 -1 ${SAMPLES} ${HEIGHT + 2}`)
    this.#chart.setAttribute('preserveAspectRatio', 'none')
    this.#chart.ariaHidden = 'true'
    const title = metric.inKafka === undefined ? '' : `Kafka: ${metric.inKafka}`
    this.element = element(
      'li',
      { title },
      this.#name,
      ' ',
      element('div', {}, this.#value, ' ', this.#compared, this.#chart),
    )
  }

  draw({ lab, run, other, atUs }: StageMoment): void {
    const { name, at, isAlarming } = this.#metric
    const value = at(run, atUs)
    write(this.#name, lab.say(name))
    write(this.#value, String(value))
    write(this.#compared, other === undefined ? '' : `vs ${at(other, atUs)}`)
    this.element.className = isAlarming?.(value) ? 'alarming' : ''
    const lines = [other === undefined ? [] : this.#history(other, atUs), this.#history(run, atUs)]
    const top = Math.max(1, ...lines.flat())
    const shapes = lines.map((values, index): Shape => {
      const d = values.map((each, x) => `${x === 0 ? 'M' : 'L'}${x} ${(HEIGHT * (1 - each / top)).toFixed(1)}`).join('')
      return { key: String(index), tag: 'path', attributes: { d, class: index === 0 ? 'compared' : '' } }
    })
    drawShapes(this.#chart, shapes)
  }

  #history(run: RecordedScene, atUs: number): readonly number[] {
    const stepUs = (run.scene.endMs * 1000) / SAMPLES
    const samples = this.#samples.get(run) ?? []
    this.#samples.set(run, samples)
    while (samples.length * stepUs <= atUs) samples.push(this.#metric.at(run, samples.length * stepUs))
    return samples.slice(0, Math.floor(atUs / stepUs) + 1)
  }
}
