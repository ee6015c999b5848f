/**
 * Texts that outlast the page. If the browser's storage is full or unavailable, as in some browsers for pages opened from
 * a file, they last until the page is closed.
 */

const PREFIX = 'samsa lab '

export class BrowserStorage {
  /** The texts that the browser refused to store. */
  readonly #unsaved = new Map<string, string>()

  /** Whether closing the page loses something. */
  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0
  }

  get(key: string): string | undefined {
    try {
      return this.#unsaved.get(key) ?? localStorage.getItem(PREFIX + key) ?? undefined
    } catch {
      return undefined
    }
  }

  set(key: string, text: string): void {
    try {
      localStorage.setItem(PREFIX + key, text)
      this.#unsaved.delete(key)
    } catch {
      this.#unsaved.set(key, text)
    }
  }
}
