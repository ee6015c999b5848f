/** Handles write errors on standard output and standard error. */

import { type CommandError, operatingFailure } from '../command-error.ts'
import { ExitCode } from '../exit-codes.ts'
import { sayFailure } from './log-lines.ts'

/** Exits the process if standard output fails, unless the command has its own error listener. */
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

/** A reader that closes the pipe early, as in `samsa replay 7 | head`, is not a failure. */
export function isBrokenPipe(error: NodeJS.ErrnoException): boolean {
  return error.code === 'EPIPE'
}

export function outputFailure(error: Error): CommandError {
  return operatingFailure(`cannot write to standard output: ${error.message}`, error)
}
