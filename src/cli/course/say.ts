/** Prints text that may come from a student's code. */

import { printable } from '../../render/printable.ts'

export function say(text: string, indent = 0): void {
  for (const line of text.split('\n')) process.stdout.write(`${(' '.repeat(indent) + printable(line)).trimEnd()}\n`)
}
