/** Splits a Dockerfile into its instructions: joins continued lines, and skips comments and here-documents. */

import { ProjectError } from '../project-error.ts'

export interface Instruction {
  /** In capitals. */
  readonly keyword: string
  readonly rest: string
  /** The file's escape character: a backslash, or a backtick if its first lines say so. */
  readonly escapeCharacter: string
  /** The file and the line. */
  readonly place: string
  /** @throws {ProjectError} */
  readonly refuse: (problem: string) => never
}

const KEYWORD =
  /^(ADD|ARG|CMD|COPY|ENTRYPOINT|ENV|EXPOSE|FROM|HEALTHCHECK|LABEL|MAINTAINER|ONBUILD|RUN|SHELL|STOPSIGNAL|USER|VOLUME|WORKDIR)$/
const DIRECTIVE = /^\s*#\s*(syntax|escape|check)\s*=\s*(\S.*)$/i
const WORD = /(?:<<[ \t]*|"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\S)+/g

/** @throws {ProjectError} */
export function instructionsOf(text: string, file: string): readonly Instruction[] {
  const lines = text.split('\n').map((line) => line.replace(/\r{1,2}$/, ''))
  const escapeCharacter = escapeCharacterOf(lines)
  const instructions: Instruction[] = []
  for (let at = 0; at < lines.length; at++) {
    if (isBlank(lines[at]!)) continue
    const place = `${file}, line ${at + 1}`
    const refuse = (problem: string): never => {
      throw new ProjectError(`${place}: ${problem}`)
    }
    let joined = ''
    for (; at < lines.length; at++) {
      if (isBlank(lines[at]!)) continue
      const line = lines[at]!.trimEnd()
      const continues = line.endsWith(escapeCharacter) && line.at(-2) !== escapeCharacter
      joined += continues ? line.slice(0, -1) : line
      if (!continues) break
    }
    if (joined.includes('\r')) refuse('a line ends with CR alone; save the file with LF or CRLF')
    const [, word = '', rest = ''] = /^(\S*)\s*(.*)$/s.exec(joined.trim())!
    const keyword = word.toUpperCase()
    if (!KEYWORD.test(keyword))
      refuse(`this is no instruction; the line before it may need ${escapeCharacter} at its end`)
    for (const { name, isIndented } of hereDocumentsOf(keyword, rest)) {
      do if (++at >= lines.length) refuse('a here-document has no end; add a line with its name')
      while ((isIndented ? lines[at]!.replace(/^\t+/, '') : lines[at]) !== name)
    }
    instructions.push({ keyword, rest, escapeCharacter, place, refuse })
  }
  return instructions
}

function isBlank(line: string): boolean {
  return /^\s*(#|$)/.test(line)
}

/** Only directives may come before a directive. */
function escapeCharacterOf(lines: readonly string[]): string {
  for (const line of lines) {
    const [, name, value] = DIRECTIVE.exec(line) ?? []
    if (name === undefined) break
    if (name.toLowerCase() === 'escape' && value!.trim() === '`') return '`'
  }
  return '\\'
}

function hereDocumentsOf(keyword: string, rest: string) {
  if (!/^(ONBUILD )?(RUN|COPY|ADD)\b/i.test(keyword === 'ONBUILD' ? `${keyword} ${rest}` : keyword)) return []
  return (rest.match(WORD) ?? []).flatMap((word) => {
    const [, dash, name] = /^\d*<<(-?)\s*([^<\s][^<]*)$/.exec(word) ?? []
    return name === undefined ? [] : { name: name.replace(/["'\\]/g, ''), isIndented: dash === '-' }
  })
}
