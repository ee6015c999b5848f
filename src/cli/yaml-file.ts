/** Reads a user's YAML file. */

import { parseDocument } from 'yaml'
import { printable } from '../render/printable.ts'
import { messageOf } from '../world/message-of.ts'
import { wrongUsage } from './command-error.ts'
import { readTextFile } from './text-file.ts'

/** `advice` is appended if the file cannot be read. @throws {CommandError} */
export function readYamlFile(path: string, advice: string, { uniqueKeys }: { readonly uniqueKeys: boolean }): unknown {
  const refusal = (problem: string) => wrongUsage(printable(`${path}: ${problem}`))
  const text = readTextFile(path, advice, { bytesMax: 2 ** 20, otherwise: 'latin1' })
  const document = parseDocument(text.replace(/\r\n?/g, '\n'), { uniqueKeys, merge: true, logLevel: 'error' })
  const [error] = document.errors
  if (error !== undefined) {
    // The parser's message quotes the text, which may have a password.
    const reason = error.code.toLowerCase().replaceAll('_', ' ')
    const hint = text.includes('\u00a0')
      ? '; replace the no-break spaces in the file'
      : /^```/m.test(text)
        ? '; remove the lines with ```'
        : ''
    throw refusal(`line ${error.linePos?.[0].line} is not valid YAML (${reason})${hint}`)
  }
  try {
    return document.toJS()
  } catch (cause) {
    throw refusal(messageOf(cause))
  }
}
