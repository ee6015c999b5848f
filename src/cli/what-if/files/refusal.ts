/** The error for a file that cannot be read exactly. */

import { printable } from '../../../render/printable.ts'
import { type CommandError, wrongUsage } from '../../command-error.ts'

export const PLACEHOLDER = 'is a placeholder that nothing fills in'

/** `problem` says why, and what to do. It quotes no value, because any value may be a secret. */
export function refusal(at: string, problem: string): CommandError {
  return wrongUsage(printable(`${at}: ${problem}`))
}

export function lineOf(file: string, line: number): string {
  return `${file}, line ${line}`
}
