/**
 * Texts that outlast the page. If the browser's storage is full or unavailable, as in some browsers for pages opened from
 * a file, they last until the page is closed. So do those of a slide, whose scene is nobody's homework.
 */

import { unlessFailed } from '../../../world/caught.ts'
import { slideQuery } from '../slide-query.ts'

const PREFIX = 'samsa lab '

export class BrowserStorage {
  /** The texts that the browser refused to store. */
  readonly #unsaved = new Map<string, string>()

  /** Whether closing the page loses something. */
  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0
  }

  get(key: string): string | undefined {
    if (slideQuery !== undefined) return this.#unsaved.get(key)
    return unlessFailed(() => this.#unsaved.get(key) ?? localStorage.getItem(PREFIX + key) ?? undefined)
  }

  set(key: string, text: string): void {
    if (slideQuery !== undefined) return void this.#unsaved.set(key, text)
    try {
      localStorage.setItem(PREFIX + key, text)
      this.#unsaved.delete(key)
    } catch {
      this.#unsaved.set(key, text)
    }
  }
}
