/**
 * The entry point of the command line. Every failure gets a message and an exit code. The process exits on its own when
 * no work is left.
 */

import { type Command, CommanderError } from 'commander'
import { secrets } from '../real/secrets/secrets.ts'
import { CommandError } from './command-error.ts'
import { ExitCode } from './exit-codes.ts'
import { operatingMessage } from './operating-errors.ts'
import { exitGuard } from './process/exit-guard.ts'
import { sayFailure } from './process/log-lines.ts'
import { standardOutput } from './process/standard-output.ts'
import { samsaProgram } from './program.ts'
import { givesVerdict, nameOf } from './verdict-commands.ts'

/** Runs `samsa` with these arguments (without program names) and sets the exit code of the process. */
export async function main(argv: readonly string[]): Promise<void> {
  secrets.learnCommand(argv)
  secrets.learnSettings(process.env)
  standardOutput.watch()
  exitGuard.watch()
  process.on('uncaughtException', (error) => process.exit(report(error)))
  try {
    await samsaProgram(argv, exitGuard.done)
      .hook('preAction', (_, command) => prepareVerdict(command))
      .parseAsync(argv, { from: 'user' })
  } catch (error) {
    exitGuard.done(report(error))
  }
}

async function prepareVerdict(command: Command): Promise<void> {
  if (!givesVerdict(command)) return
  // A measurement cannot be repeated, so it survives a closed pipe, and a mistake in the options of the next one.
  const keepsResults = nameOf(command).startsWith('bench')
  exitGuard.expectVerdict({ keepsResults })
  if (keepsResults) return
  const { removeNamedVerdict } = await import('./outputs/earlier-verdicts.ts')
  removeNamedVerdict(command.opts(), command.args)
}

/** Prints an error and returns its exit code. */
function report(error: unknown): ExitCode {
  // Commander has already printed it.
  if (error instanceof CommanderError) return isHelpOrVersion(error) ? ExitCode.ok : ExitCode.usage
  if (error instanceof CommandError) {
    sayFailure(error.message)
    return error.exitCode
  }
  const message = operatingMessage(error)
  if (message !== undefined) {
    sayFailure(message)
    return ExitCode.failed
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error)
  sayFailure(`this is a bug in samsa itself; please report it with this stack trace:\n${stack}`)
  return ExitCode.simulatorBug
}

function isHelpOrVersion({ exitCode }: CommanderError): boolean {
  return exitCode === 0
}
