/**
 * Makes the rebuilding of indexes safe against a crash or a full disk.
 *
 * The indexes of a flushed segment are trusted at startup, and a partial one looks like a complete one: a short
 * transaction index would show aborted records to `read_committed` consumers. So an empty marker file exists in the
 * partition's directory from before such an index is changed until it is durable. A start that finds the marker removes
 * the offset and time indexes, so that all indexes are built again. Kafka ignores the file.
 */

import type { World } from '../../../world/world.ts'
import { joinPath, parseOffsetFileName, syncDirectory } from '../files.ts'

const MARKER = 'rebuilding-indexes'

export class IndexRebuild {
  readonly #world: World
  readonly #directory: string
  #isMarked = false

  constructor(world: World, directory: string) {
    this.#world = world
    this.#directory = directory
  }

  /**
   * Removes the indexes from the disk and from `files` if an earlier rebuild was interrupted. Those of transactions stay until they are
   * rebuilt, because damage may have left them as the only record of a marker. @throws {DiskError}
   */
  async discardInterrupted(files: Set<string>): Promise<void> {
    if (!files.has(MARKER)) return
    // After a kill, the marker may exist only in the page cache.
    await this.begin()
    for (const name of files) {
      const kind = parseOffsetFileName(name)?.kind
      if (kind !== 'index' && kind !== 'timeindex') continue
      this.#world.disk.remove(joinPath(this.#directory, name))
      files.delete(name)
    }
  }

  /** Must be called before an index of a trusted segment is created, extended or rebuilt. @throws {DiskError} */
  async begin(): Promise<void> {
    if (this.#isMarked) return
    this.#world.disk.open(joinPath(this.#directory, MARKER), { create: true }).close()
    await syncDirectory(this.#world, this.#directory)
    this.#isMarked = true
  }

  /** Call it once the indexes are durable. If a power loss restores the marker, they are only built once more. */
  finish(): void {
    if (this.#isMarked) this.#world.disk.remove(joinPath(this.#directory, MARKER))
    this.#isMarked = false
  }
}
