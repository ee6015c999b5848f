/**
 * Reads the samples of one test together, because their ids must agree. A file that is valid as samsa's own lines means just that,
 * unless an option says otherwise. Any other file is read as an export, and the ids of the test are then renamed by default.
 */

import { isUtf8 } from 'node:buffer'
import { basename } from 'node:path'
import { secrets } from '../real/secrets/secrets.ts'
import { abridged, counted } from '../render/figures.ts'
import { printable } from '../render/printable.ts'
import { looksExported } from './exports/export-reader.ts'
import { type ExportFormat, type FormatName, Reading } from './exports/formats.ts'
import { type RenamedLine, renameIds } from './ids/rename-ids.ts'
import { exportedLines, linesFor, ownLines, recordOf, type SampleLine } from './sample-lines.ts'

export interface SampleText {
  /** Names the file in messages. */
  readonly path: string
  readonly text: string
  /** Its topic, or else the path or URL of its requests. */
  readonly topic?: string
  readonly url?: string
}

export interface SampleOptions {
  /** Default: samsa's own lines if the file is valid as such, and otherwise `auto`. */
  readonly format?: ExportFormat | undefined
  /** Whether ids get new values in each pass, or the fields that do. Default: only if a file is not samsa's own lines. */
  readonly renameIds?: boolean | readonly string[] | undefined
}

export interface SampleMode {
  /** How the user writes the options. */
  readonly names: Readonly<Record<keyof SampleOptions, string>>
  /** Whether a line without a number is invalid. */
  readonly needsNumbers: boolean
}

export interface ReadSample {
  readonly lines: readonly SampleLine[]
  /** One line for the user, with the first record as it was understood. */
  readonly summary: string
}

/** What `samsa init` needs to know of a sample. */
export interface SampleDescription extends ReadSample {
  readonly format: FormatName
  /** The options to write. It is empty for samsa's own lines with placeholders, unless they name several topics. */
  readonly options: { readonly format?: 'auto'; readonly renameIds?: true }
  /** The topics from which its records were exported. */
  readonly topics: readonly string[]
}

export const FLAG_NAMES = { format: '--sample-format', renameIds: '--rename-ids' }

const NUMBERED = /\{(n|entity|uuid)\}/
const SHOWN_MAX = { key: 60, value: 100, fields: 6 }

/** @throws {FileError} */
export function readSamples(
  files: readonly SampleText[],
  options: SampleOptions,
  mode: SampleMode,
): readonly ReadSample[] {
  const own = files.map(({ text, path, url }) =>
    mode.needsNumbers && !NUMBERED.test(`${text} ${url}`) ? undefined : ownLines(text, path),
  )
  const isLiteral = new Reading(options.format ?? 'auto', mode.names.format, 'sample').option('placeholders') === 'off'
  const isPlain = files.map(({ text }) => isLiteral || !NUMBERED.test(text))
  const { format, renameIds: wanted = own.some((lines, at) => lines === undefined && isPlain[at]) } = options
  const read = files.map(({ text, path, topic }, at) => {
    secrets.learn(text)
    const lines = format === undefined ? own[at] : undefined
    if (lines !== undefined && options.renameIds === undefined) return lines
    return linesFor(topic, lines ?? exportedLines(text, { path, format: format ?? 'auto', option: mode.names.format }))
  })
  const given = files.flatMap(({ path, topic, url }, at) =>
    (wanted && isPlain[at] ? read[at]!.filter(isReadable) : []).map((line) => {
      const target = topic ?? url?.replace(/^\w+:\/\/[^/]*/, '') ?? recordOf(line).topic ?? ''
      return { line, subject: `${target} ${basename(path)}`, isRequest: url !== undefined }
    }),
  )
  const results = renameIds(given, typeof wanted === 'boolean' ? undefined : wanted)
  const renamed = new Map(given.map(({ line }, at) => [line, results[at]!]))
  return files.map(({ path, url = '' }, at) => {
    const lines = read[at]!
    const clauses = [firstRecordClause(lines), ...(lines[0]!.assumptions ?? [])]
    if (wanted && isPlain[at])
      clauses.push(
        renamingClause(
          lines.map((line) => renamed.get(line)),
          mode,
        ),
      )
    if (lines === own[at] && isWrapped(lines))
      clauses.push(`these values look like exported records, which ${mode.names.format} set to auto unpacks`)
    if (!wanted && isPlain[at] && options.renameIds === undefined && !NUMBERED.test(url))
      clauses.push(`${mode.names.renameIds} would give each pass new ids`)
    return {
      lines: lines.map((line) => renamed.get(line)?.line ?? line),
      summary: printable(secrets.hide(`${basename(path)}: ${clauses.join('; ')}.`)),
    }
  })
}

/** Its lines are not renamed, so each template is a valid sample by itself. @throws {FileError} */
export function describeSample(text: string, path: string, names = FLAG_NAMES): SampleDescription {
  const own = ownLines(text, path)
  const isOwn = own !== undefined && !isWrapped(own)
  const lines = isOwn ? own : exportedLines(text, { path, format: 'auto', option: names.format })
  const topics = [...new Set(lines.flatMap((line) => recordOf(line).topic ?? []))]
  const options = {
    ...((!isOwn || topics.length > 1) && { format: 'auto' as const }),
    ...(!NUMBERED.test(text) && { renameIds: true as const }),
  }
  const { summary } = readSamples([{ text, path }], options, { names, needsNumbers: false })[0]!
  return { lines, summary, format: lines[0]!.format ?? 'records', options, topics }
}

/** Whether all ids of the line can be found. Renaming only some would make equal ids differ. */
export function isReadable(line: SampleLine): boolean {
  const { key, value } = recordOf(line)
  return [key, value].every((part) => textOf(part) !== undefined)
}

function isWrapped(lines: readonly SampleLine[]): boolean {
  const { value, isCopy, key } = recordOf(lines[0]!)
  return !isCopy && key === null && looksExported(textOf(value) ?? '')
}

/** Returns undefined for binary data. */
function textOf(part: Uint8Array | string | null | undefined): string | undefined {
  const bytes = Buffer.from(part ?? '')
  return isUtf8(bytes) && !/[^\P{Cc}\s]/u.test(bytes.toString()) ? bytes.toString() : undefined
}

function firstRecordClause(lines: readonly SampleLine[]): string {
  const record = recordOf(lines[0]!)
  const parts = (['key', 'value'] as const).map((name) => {
    if (record[name] === null) return `no ${name}`
    const text = secrets.hideInOutput(textOf(record[name]) ?? '(binary)').replace(/\s+/g, ' ')
    return `the ${name} ${text.length > SHOWN_MAX[name] ? `${text.slice(0, SHOWN_MAX[name])}…` : text}`
  })
  const headers = listed(record.headers?.map(({ key }) => key) ?? [])
  return `${counted(lines.length, 'record')}; the first has ${parts.join(' and ')}${headers && ` (headers: ${headers})`}`
}

function renamingClause(lines: readonly (RenamedLine | undefined)[], { names }: SampleMode): string {
  const renamed = new Set(lines.flatMap((line) => line?.renamed ?? []))
  const kept = listed(lines.flatMap((line) => line?.kept ?? []).filter((path) => !renamed.has(path)))
  const without = lines.filter((line) => !line?.renamed.length).length
  const clauses = [
    renamed.size > 0 && `each pass renames ${listed([...renamed])}${kept && `, but not ${kept}`}`,
    without > 0 && `no id was found in ${counted(without, 'record')}`,
  ]
  const hint = kept
    ? ` (${names.renameIds} takes other fields)`
    : without > 0
      ? ` (if there is one, name its field in ${names.renameIds})`
      : ''
  return clauses.filter(Boolean).join('; ') + hint
}

function listed(names: readonly string[]): string {
  return abridged([...new Set(names.map((name) => name.slice(0, SHOWN_MAX.key)))], SHOWN_MAX.fields)
}
