/**
 * Damage that the durability contract does not cover: corrupted files, wiped disks, and crashes beyond the loss budget.
 *
 * Corruption releases the partition in whose directory it happened. Corruption of the metadata log releases all partitions,
 * because they depend on it. A wiped disk releases nothing that is checked on its own node, because a new broker starts there.
 */

import { METADATA_DIRECTORY } from '../../../broker/log/directory/log-directory.ts'

export class Damage {
  /** Something was damaged in this run. */
  hasOccurred = false
  /** The node may have forgotten its vote, or metadata that it acknowledged. A static voter keeps its id on an empty disk. */
  harmsQuorum = false
  readonly #directories = new Set<string>()

  /** Whether corruption may have affected a partition. Without a partition, whether it may have affected everything. */
  affects(partition: string | undefined): boolean {
    return this.#directories.has(METADATA_DIRECTORY) || (partition !== undefined && this.#directories.has(partition))
  }

  applyCorruption(path: string): void {
    const directory = path.slice(0, Math.max(0, path.indexOf('/')))
    this.#directories.add(directory)
    this.hasOccurred = true
    this.harmsQuorum ||= directory === METADATA_DIRECTORY
  }

  applyExcessLoss(partition: string): void {
    this.#directories.add(partition)
    this.hasOccurred = true
  }

  applyWipe(): void {
    this.#directories.clear()
    this.hasOccurred = true
    this.harmsQuorum = true
  }
}
