/**
 * Notices that the data directory of a running broker was removed. The broker would not: its open files stay writable, so it
 * would acknowledge records that disappear with the process.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { META_PROPERTIES } from '../../broker/log/directory/file-names.ts'
import { systemCodeOf } from '../../real/system-errors.ts'

const CHECK_INTERVAL_MS = 1000

export class DirectoryWatch {
  readonly #file: string
  /** Formatting gives each directory a random id, so a replaced directory has another one. */
  readonly #directoryId: string | undefined
  readonly #timer: NodeJS.Timeout

  /** Watches a formatted directory, given by its absolute path. */
  constructor(directory: string, onRemoved: () => void) {
    this.#file = join(directory, META_PROPERTIES)
    this.#directoryId = this.#readId()
    this.#timer = setInterval(() => this.isRemoved && onRemoved(), CHECK_INTERVAL_MS).unref()
  }

  /** Whether the directory is missing, emptied or replaced at this moment. */
  get isRemoved(): boolean {
    const id = this.#readId()
    return id === undefined || id !== this.#directoryId
  }

  close(): void {
    clearInterval(this.#timer)
  }

  /** Returns undefined if the file is missing. Other errors, such as too many open files, do not show a removal. */
  #readId(): string | undefined {
    try {
      return /^directory\.id=(\S*)/m.exec(readFileSync(this.#file, 'latin1'))?.[1] ?? ''
    } catch (error) {
      return ['ENOENT', 'ENOTDIR'].includes(systemCodeOf(error)) ? undefined : this.#directoryId
    }
  }
}
