/** The whole output of the tested processes, for the report. Beyond its limit, it keeps the start and the end. */

import { printable } from '../../render/printable.ts'

export const LOG_FILE = 'service.log'
/** `own-output.ts` recognizes the file by it. */
const FIRST_LINE = 'The output of the processes that samsa has tested.'
/** Of each part, in characters. */
const PART_LENGTH_MAX = 16 * 2 ** 20

export class ServiceLog {
  /** The start, and the last two parts. */
  readonly #parts: string[][] = [[]]
  #length = 0
  #droppedLines = 0

  readonly add = (line: string): void => {
    if (this.#length > PART_LENGTH_MAX) {
      this.#length = 0
      if (this.#parts.push([]) > 3) this.#droppedLines += this.#parts.splice(1, 1)[0]!.length
    }
    this.#parts.at(-1)!.push(line)
    this.#length += line.length + 1
  }

  text(): string {
    const [first, ...others] = this.#parts
    const gap = this.#droppedLines === 0 ? [] : [`${this.#droppedLines} lines are left out here.`]
    const lines = [[FIRST_LINE], first!, gap, ...others].flat()
    return `${lines.map((line) => printable(line.replaceAll('\t', '  '))).join('\n')}\n`
  }
}
