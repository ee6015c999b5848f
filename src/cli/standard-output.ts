/** What a failure to write to standard output means. */

import { type CommandError, operatingFailure } from './command-error.ts'
import { ExitCode } from './exit-codes.ts'
import { sayFailure } from './log-lines.ts'

/** Ends the process when its output fails, unless the command listens for that itself. */
export function endWhenOutputFails(): void {
  // A broker must outlive the reader of its log, and there is nowhere to report the failure.
  process.stderr.on('error', () => undefined)
  process.stdout.on('error', (error) => {
    if (process.stdout.listenerCount('error') > 1) return
    if (isBrokenPipe(error)) process.exit(process.exitCode ?? ExitCode.ok)
    sayFailure(outputFailure(error).message)
    process.exit(ExitCode.failed)
  })
}

/** `samsa replay 7 | head` closes the pipe early; that is no failure. */
export function isBrokenPipe(error: NodeJS.ErrnoException): boolean {
  return error.code === 'EPIPE'
}

export function outputFailure(error: Error): CommandError {
  return operatingFailure(`cannot write to standard output: ${error.message}`, error)
}
