/**
 * A full-screen terminal with raw key input. It is restored on every exit that this process can handle; a watchdog
 * covers the others. Only changed lines are redrawn, in a single write, to avoid flicker.
 */

import type { ScreenLine, ScreenSize } from './cluster-screen.ts'
import { CLEAR_SCREEN, ENTER_SCREEN, LEAVE_SCREEN, moveTo, styled } from './terminal-codes.ts'

export interface TerminalOptions {
  readonly input: NodeJS.ReadStream
  readonly output: NodeJS.WriteStream
  /** Called with the character, or with the name of an arrow key. */
  readonly onKey: (key: string) => void
  /** Called when the screen must be rendered again for a new size. */
  readonly onResize: () => void
}

/** Matches one key: an escape sequence, in either cursor key mode, or a single character. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: keys send them
const KEYS = /\u001b[[O][0-9;]*[A-Za-z~]|[\s\S]/gu
const ARROWS: Readonly<Record<string, string>> = { A: 'up', B: 'down' }

/** Used if the terminal does not report its size. */
const DEFAULT_SIZE: ScreenSize = { columns: 80, rows: 24 }

export class Terminal {
  readonly #options: TerminalOptions
  readonly #onData = (data: Buffer): void => {
    for (const [key] of data.toString().matchAll(KEYS)) {
      this.#options.onKey(key.length > 1 ? (ARROWS[key.at(-1)!] ?? 'other') : key)
    }
  }
  readonly #onResize = (): void => {
    this.#shown = []
    this.#options.output.write(CLEAR_SCREEN)
    this.#options.onResize()
  }
  readonly #onEnd = (): void => this.close()
  #shown: string[] = []
  #isOpen = true

  /** Takes over the terminal. */
  constructor(options: TerminalOptions) {
    const { input, output } = options
    this.#options = options
    process.on('exit', this.#onEnd)
    // Leave the alternate screen before the error is printed, or the error would disappear with it.
    process.on('uncaughtExceptionMonitor', this.#onEnd)
    output.write(ENTER_SCREEN)
    output.on('resize', this.#onResize)
    input.setRawMode(true)
    input.on('data', this.#onData)
    input.resume()
  }

  get size(): ScreenSize {
    const { columns, rows } = this.#options.output
    return columns > 0 && rows > 0 ? { columns, rows } : DEFAULT_SIZE
  }

  /** One line for each row, each as long as the terminal is wide. */
  show(lines: readonly ScreenLine[]): void {
    if (!this.#isOpen) return
    const next = lines.map(({ text, style }) => (style === undefined ? text : styled(text, style)))
    const changes = next.map((line, row) => (line === this.#shown[row] ? '' : `${moveTo(row)}${line}`))
    this.#shown = next
    const written = changes.join('')
    if (written !== '') this.#options.output.write(written)
  }

  /** Restores the terminal. Idempotent. */
  close(): void {
    if (!this.#isOpen) return
    this.#isOpen = false
    const { input, output } = this.#options
    process.off('exit', this.#onEnd)
    process.off('uncaughtExceptionMonitor', this.#onEnd)
    output.off('resize', this.#onResize)
    input.off('data', this.#onData)
    input.pause()
    output.write(LEAVE_SCREEN)
    try {
      input.setRawMode(false)
    } catch {
      // The terminal is already closed, so there is nothing to restore.
    }
  }
}
