/**
 * The flipped bits on one node's disk that the durability contract covers. Unlike `damage.ts`, they excuse nothing at another node,
 * and nothing that a client sees.
 */

import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { DiskView } from '../../facts/disk-view.ts'

interface Flip {
  /** Empty for a file at the top of the log directory. */
  readonly directory: string
  readonly file: string
  readonly position: number
  readonly value: number | undefined
  /** Whether the node has become ready with it. */
  isAccepted: boolean
}

export class Rot {
  readonly #disk: () => DiskView
  #flips: Flip[] = []

  constructor(disk: () => DiskView) {
    this.#disk = disk
  }

  /** Whether a bit has flipped on the current disk. */
  get hasOccurred(): boolean {
    return this.#flips.length > 0
  }

  /** Whether a bit has ever flipped in a log's directory of the current disk, or in a file that is about all logs. Default: any log. */
  reaches(log?: string): boolean {
    return this.#flips.some(({ directory }) => directory === '' || directory === (log ?? directory))
  }

  /** Whether the next start may refuse the disk, which is then replaced. */
  get mayPreventStart(): boolean {
    return this.#flips.some(({ directory }) => directory === '' || directory === METADATA_PARTITION)
  }

  /** Whether the node's replica of this partition may be incomplete, now or after its next start. */
  endangers(partition: string): boolean {
    return this.#flips.some(({ directory, file, position, value, isAccepted }) => {
      if (directory === '' || directory === METADATA_PARTITION) return !isAccepted
      return directory === partition && this.#disk().read(directory, file)?.[position] === value
    })
  }

  applyFlip(path: string, position: number): void {
    const directory = path.slice(0, Math.max(0, path.indexOf('/')))
    const file = path.slice(path.indexOf('/') + 1)
    const value = this.#disk().read(directory, file)?.[position]
    this.#flips.push({ directory, file, position, value, isAccepted: false })
  }

  applyReady(): void {
    for (const flip of this.#flips) flip.isAccepted = true
  }

  applyWipe(): void {
    this.#flips = []
  }
}
