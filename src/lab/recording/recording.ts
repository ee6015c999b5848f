/**
 * A run as the page stores it: the steps in time order, the picture after each step, and the messages. Pictures share
 * their unchanged parts, so each is computed once and any moment can be looked up immediately.
 */

import { countWhile } from '../../world/binary-search.ts'
import type { Step } from './change.ts'
import type { Message } from './message.ts'
import { changed, emptyPicture, type Picture } from './picture.ts'

export class Recording {
  readonly steps: readonly Step[]
  /** In the order in which they were sent. */
  readonly messages: readonly Message[]
  readonly #pictures: readonly Picture[]

  constructor(steps: readonly Step[], messages: readonly Message[] = [], pictures?: readonly Picture[]) {
    this.steps = steps
    this.messages = messages
    this.#pictures = pictures ?? picturesOf(steps)
  }

  /** The recording of the first `count` steps. */
  until(count: number): Recording {
    return new Recording(this.steps.slice(0, count), this.messages, this.#pictures.slice(0, count))
  }

  /** How many steps had happened at that time, inclusive. */
  countAt(atUs: number): number {
    return countWhile(this.steps, (step) => step.atUs <= atUs)
  }

  /** The picture after `count` steps. */
  pictureAfter(count: number): Picture {
    return this.#pictures[count - 1] ?? emptyPicture
  }

  /** The picture just before one of its steps. */
  pictureBefore(step: Step): Picture {
    return this.pictureAfter(this.steps.lastIndexOf(step, this.countAt(step.atUs)))
  }

  /** The picture at that time. */
  pictureAt(atUs: number): Picture {
    return this.pictureAfter(this.countAt(atUs))
  }
}

function picturesOf(steps: readonly Step[]): readonly Picture[] {
  let picture = emptyPicture
  return steps.map(({ change }) => {
    picture = changed(picture, change)
    return picture
  })
}
