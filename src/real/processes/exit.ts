/** How a child process has ended, as a value and in words. */

import type { ChildProcess } from 'node:child_process'

export type Exit =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'signal'; readonly signal: string }
  /** `error` is the system's code, such as ENOENT. */
  | { readonly kind: 'unstarted'; readonly error: string }

const SHELL_CODES: Readonly<Record<number, string>> = { 126: ' (not executable)', 127: ' (command not found)' }

/** Call it right after the start. `close` also waits for the child's output, which its own children may keep open. It never rejects. */
export function exitOf(child: ChildProcess, event: 'exit' | 'close'): Promise<Exit> {
  return new Promise((resolve) => {
    child.on('error', ({ code, message }: NodeJS.ErrnoException) =>
      resolve({ kind: 'unstarted', error: code ?? message }),
    )
    child.on(event, (code: number | null, signal: string) =>
      resolve(code === null ? { kind: 'signal', signal } : { kind: 'code', code }),
    )
  })
}

/** Such as `exited with code 1`. */
export function describeEnd(exit: Exit): string {
  if (exit.kind === 'code') return `exited with code ${exit.code}`
  return exit.kind === 'signal' ? `died of ${exit.signal}` : `could not be started (${exit.error})`
}

/** How a shell command has failed. Returns undefined if it has succeeded. */
export function shellFailure(exit: Exit): string | undefined {
  if (exit.kind !== 'code') return describeEnd(exit)
  return exit.code === 0 ? undefined : `${describeEnd(exit)}${SHELL_CODES[exit.code] ?? ''}`
}
