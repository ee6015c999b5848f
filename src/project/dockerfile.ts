/** What a Dockerfile says about the start of its image. */

import { parse } from 'jsonc-parser'
import { secrets } from '../real/secrets/secrets.ts'
import { isFile, readText } from './project-files.ts'
import { expanded, type Variables } from './variables.ts'

export interface ImageStart {
  readonly entrypoint: readonly string[]
  readonly command: readonly string[]
  readonly env: Variables
}

const EMPTY: ImageStart = { entrypoint: [], command: [], env: {} }

/** Reads the stage `target`, or else the last one. A missing file says nothing. */
export function readDockerfile(path: string, target?: string): ImageStart {
  const text = isFile(path) ? readText(path) : ''
  const lines = text.replace(/^[ \t]*#.*\r?\n/gm, '').replace(/\\[ \t]*\r?\n/g, ' ')
  const stages = new Map<string, ImageStart>()
  const known: Record<string, string> = {}
  let name = ''
  let stage = EMPTY
  for (const [, keyword = '', rest = ''] of lines.matchAll(/^[ \t]*(FROM|ARG|ENV|CMD|ENTRYPOINT)[ \t]+(.*)/gim)) {
    const instruction = keyword.toUpperCase()
    const words = commandWords(rest.startsWith('[') ? parse(rest) : rest)
    if (instruction === 'FROM') {
      const [base = '', , alias = ''] = words.filter((word) => !word.startsWith('--'))
      stage = stages.get(base) ?? EMPTY
      name = alias
    } else if (instruction === 'CMD') stage = { ...stage, command: words }
    else if (instruction === 'ENTRYPOINT') stage = { ...stage, entrypoint: words }
    else {
      const pairs = words[0]?.includes('=') ? words : [`${words[0]}=${words.slice(1).join(' ')}`]
      const values = assignmentsIn(pairs.map((pair) => expanded(pair, known)))
      Object.assign(known, values)
      if (instruction === 'ENV') stage = { ...stage, env: { ...stage.env, ...values } }
    }
    stages.set(name, stage)
  }
  secrets.learnSettings(known)
  return stages.get(target ?? name) ?? stage
}

/** The words of a list, or of a line for the shell without their quotes. Operators such as `&&` stay words. */
export function commandWords(command: unknown): readonly string[] {
  if (Array.isArray(command)) return command.filter((word) => typeof word === 'string')
  if (typeof command !== 'string') return []
  return (command.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2'))
}

/** The variables among words of the form `NAME=VALUE`. */
export function assignmentsIn(words: readonly string[]): Variables {
  const matches = words.map((word) => /^(\w[\w.-]*)=(.*)$/s.exec(word)).filter((match) => match !== null)
  return Object.fromEntries(matches.map(([, name, value]) => [name, value]))
}
