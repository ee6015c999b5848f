/**
 * A command in a terminal of its own (util-linux's `script` makes one), and what its screen shows: text at the places that
 * the command moved to.
 */

import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { isInstalled } from '../support/processes/commands.ts'

const bin = fileURLToPath(new URL('../../bin/samsa.js', import.meta.url))

/** Whether a terminal is available here. */
export const canHaveTerminal = process.platform === 'linux' && isInstalled('script')

export class InTerminal {
  readonly child: ChildProcess
  readonly #ended: Promise<number | null>
  /** Everything that was written, codes included. */
  written = ''

  /** Of 80 columns and 24 rows. */
  constructor(args: readonly string[], cwd: string) {
    // As from a shell, which is there before and after, until a line comes.
    const line = ['stty cols 80 rows 24;', process.execPath, bin, ...args, '; code=$?; read _; exit $code'].join(' ')
    this.child = spawn('script', ['-qefc', line, '/dev/null'], { cwd, stdio: ['pipe', 'pipe', 'inherit'] })
    this.child.stdout!.on('data', (chunk: Buffer) => {
      this.written += chunk.toString()
    })
    this.#ended = once(this.child, 'close').then(([code]) => code as number | null)
  }

  press(keys: string): void {
    this.child.stdin!.write(keys)
  }

  /** Waits for text, codes included. @throws after half a minute without it. */
  async writes(text: string): Promise<void> {
    for (const until = Date.now() + 30_000; !this.written.includes(text); await pause(20)) {
      if (Date.now() > until) throw new Error(`never wrote ${JSON.stringify(text)}:\n${JSON.stringify(this.written)}`)
    }
  }

  /** Ends the shell once the command has ended; gives back the exit code of the command. */
  end(): Promise<number | null> {
    this.press('\n')
    return this.#ended
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL')
    await this.#ended
  }

  /** The rows as they stand, once they match. @throws after half a minute without a match. */
  async shows(pattern: RegExp): Promise<string> {
    for (const until = Date.now() + 30_000; Date.now() < until; await pause(20)) {
      const screen = this.#rows().join('\n')
      if (pattern.test(screen)) return screen
    }
    throw new Error(
      `never showed ${pattern}:\n${this.#rows().join('\n')}\n${JSON.stringify(this.written.slice(-2000))}`,
    )
  }

  #rows(): string[] {
    const rows: string[] = []
    // biome-ignore lint/suspicious/noControlCharactersInRegex: that is how a terminal is controlled
    const moves = /\u001b\[(\d+);1H((?:[^\u001b]|\u001b\[\d*m)*)/g
    // biome-ignore lint/suspicious/noControlCharactersInRegex: and how text stands out
    for (const [, row, text] of this.written.matchAll(moves)) rows[Number(row) - 1] = text!.replace(/\u001b\[\d*m/g, '')
    return rows.map((text) => text.trimEnd())
  }
}
