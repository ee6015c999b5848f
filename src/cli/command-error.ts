/** A failure that ends a command. Its message tells the user what happened, why, and what to do next. */

import { ExitCode } from './exit-codes.ts'

export class CommandError extends Error {
  override readonly name = 'CommandError'
  readonly exitCode: ExitCode

  constructor(exitCode: ExitCode, message: string, options?: ErrorOptions) {
    super(message, options)
    this.exitCode = exitCode
  }
}

/** The arguments or settings are invalid. */
export function wrongUsage(message: string): CommandError {
  return new CommandError(ExitCode.usage, message)
}

/** The command is valid, but the disk, the network or a broker failed. */
export function operatingFailure(message: string, cause?: unknown): CommandError {
  return new CommandError(ExitCode.failed, message, { cause })
}
