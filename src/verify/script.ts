/**
 * Runs the operator's script in a shell. It keeps the terminal, so that it can ask for a password, and a Ctrl-C there
 * reaches it too. Its output goes to standard error, because standard output has the report.
 */

import { spawn } from 'node:child_process'
import { within } from './doctor/deadline.ts'

/** How long an interrupted script has to end by itself, and then to end after SIGTERM. */
const GRACE_MS = 2000
const STANDARD_ERROR = 2

const SHELL_CODES: Readonly<Record<number, string>> = { 126: ' (not executable)', 127: ' (command not found)' }

/** Resolves with how the script failed, or with null if it succeeded. */
export async function runScript(
  command: string,
  env: Readonly<Record<string, string>>,
  interrupted: Promise<void>,
): Promise<string | null> {
  const child = spawn(command, {
    shell: true,
    stdio: ['inherit', STANDARD_ERROR, STANDARD_ERROR],
    env: { ...process.env, ...env },
  })
  // Brokers that the script has started may outlive it, and keep its output open.
  const ended = new Promise<string | null>((resolve) => {
    child.once('error', (error) => resolve(`could not be started (${error.message})`))
    child.once('exit', (code, signal) => {
      if (code === null) resolve(`was ended by ${signal}`)
      else resolve(code === 0 ? null : `exited with code ${code}${SHELL_CODES[code] ?? ''}`)
    })
  })
  const outcome = await Promise.race([ended, interrupted])
  if (outcome !== undefined) return outcome
  if ((await within(GRACE_MS, ended, undefined)) !== undefined) return 'was interrupted'
  child.kill('SIGTERM')
  await within(GRACE_MS, ended, undefined)
  child.unref()
  return 'was sent SIGTERM, but its commands may still be running'
}
