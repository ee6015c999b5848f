/** The moving picture of a cluster, as an SVG element that fills its place. */

import type { PictureOptions } from '../../motion/parts.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { newSvg } from '../svg.ts'

export class ClusterPicture {
  readonly #svg = newSvg()

  /** `onMachine` is called with a node's id or a client's name when the user chooses that machine. */
  constructor(place: HTMLElement, _onMachine?: (who: string, anchor: Element) => void) {
    place.append(this.#svg)
  }

  draw(_run: RecordedScene, _atUs: number, { language }: PictureOptions): void {
    this.#svg.setAttribute('lang', language)
  }

  /** The cursor after `elapsedUs` of playing. It moves slowly while records are on the network. */
  advance(atUs: number, elapsedUs: number): number {
    return atUs + elapsedUs
  }
}
