/** Reads files of configuration as flat keys: YAML, JSON, TOML, INI and Java's properties. Other formats are only searched for values. */

import { statSync } from 'node:fs'
import { extname } from 'node:path'
import { parse as parseToml, TomlError } from 'smol-toml'
import { isObject } from '../../world/checks.ts'
import { readText } from '../project-files.ts'
import { PropertiesError, parseProperties } from '../properties.ts'
import { yamlDocuments } from '../yaml-documents.ts'
import type { Setting } from './setting.ts'

/** The formats whose keys and values are known exactly. */
export const CONFIG_FILE = /\.(ya?ml|json|properties|toml|ini)$/
/** With these, an address can be found, but not what it is for. */
export const ANY_CONFIG_FILE = /\.(ya?ml|json|properties|toml|ini|cfg|conf|hocon|groovy|xml)$/

export interface ConfigFile {
  /** A key that is repeated in a file of properties or in an INI file is listed each time. */
  readonly documents: readonly (readonly Setting[])[]
  /** Why there are none. It does not quote the text, which may have a password. */
  readonly problem?: string | undefined
  /** In YAML, the line of the first key that its mapping has twice. */
  readonly repeatedLine?: number | undefined
}

const FILE_BYTES_MAX = 2 ** 22
/** A value that Maven or Gradle fills in when it copies the file. YAML allows no such text without quotes. */
const FILTERED = /(?<=(?:: |- |, ?|\[) {0,40})@[\w.-]+@/g
const XML_VALUE = /(?:name|key)="([^"<]*)"[^<>]{0,200}?(?:value="([^"<]*)"|>([^<]*))|<([\w.:-]+)>([^<]*)/g

/** `format` is an extension with its dot. @throws {ProjectError} if the file cannot be opened */
export function readConfigFile(path: string, format = extname(path)): ConfigFile {
  if (statSync(path).size > FILE_BYTES_MAX) return { documents: [], problem: 'it is larger than 4 MiB' }
  return parseConfig(readText(path), path, format)
}

export function parseConfig(content: string, file: string, format: string): ConfigFile {
  const text = content.replace(/\r\n?/g, '\n')
  try {
    if (format === '.properties') return { documents: propertyDocuments(text, file) }
    if (format === '.toml') return { documents: [flattened(parseToml(text, { integersAsBigInt: true }), [], file)] }
    if (format === '.xml') return { documents: [xmlValues(text, file)] }
    if (!/^\.(ya?ml|json)$/.test(format)) return { documents: [iniValues(text, file)] }
  } catch (error) {
    if (!(error instanceof PropertiesError || error instanceof TomlError)) throw error
    return { documents: [], problem: `line ${error.line} is malformed` }
  }
  const { contents, problem, repeatedLine, lineAt } = yamlDocuments(text.replace(FILTERED, '\u{E000}$&'))
  const unmarked = (each: Setting) => ({ ...each, value: each.value.replaceAll('\u{E000}', '') })
  return {
    documents: contents.map((each, at) => flattened(each, [], file, (keys) => lineAt(at, keys)).map(unmarked)),
    repeatedLine,
    problem: format === '.json' ? problem?.replace('YAML', 'JSON') : problem,
  }
}

/** Spring begins another document at `#---` or `!---`. */
function propertyDocuments(text: string, file: string): readonly (readonly Setting[])[] {
  const separators = text.split('\n').flatMap((line, at) => (/^[#!]---\s*$/.test(line) ? at + 1 : []))
  const documents = Array.from({ length: separators.length + 1 }, (): Setting[] => [])
  let at = 0
  for (const { name, value, line } of parseProperties(text)) {
    while (line > (separators[at] ?? Infinity)) at++
    documents[at]!.push({ name, value, file, line })
  }
  return documents
}

/** INI has many dialects, so no line is dropped: one without a key continues the value before it. */
function iniValues(text: string, file: string): readonly Setting[] {
  const settings: { name: string; value: string; file: string }[] = []
  let prefix = ''
  for (const line of text.split('\n').map((each) => each.trim())) {
    const section = /^\[([^[\]"',]+)\]/.exec(line)?.[1]
    const [, name, rest = line] = /^["']?([\w.-]+)["']?[ \t]*(?:=|:(?!\/\/|\d))(.*)/s.exec(line) ?? []
    const bare = rest.trim()
    const value = /^(["'])(.*)\1(?:,|\s+[#;].*)?$/s.exec(bare)?.[2] ?? bare.replace(/\s#.*/s, '').trimEnd()
    const last = settings.at(-1)
    if (/^([#;]|\/\/|$)/.test(line)) continue
    if (section !== undefined) prefix = `${section}.`
    else if (name !== undefined || last === undefined) settings.push({ name: prefix + (name ?? ''), value, file })
    else last.value += last.value === '' ? value : `\n${value}`
  }
  return settings
}

function xmlValues(text: string, file: string): readonly Setting[] {
  return [...text.replace(/<!--.*?(-->|$)|<!\[CDATA\[|\]\]>/gs, '').matchAll(XML_VALUE)]
    .map(([, key, attribute, content, tag, inner]) => ({
      name: key ?? tag!,
      value: (attribute ?? content ?? inner!).trim(),
      file,
    }))
    .filter(({ value }) => value !== '')
}

function flattened(
  value: unknown,
  keys: readonly string[],
  file: string,
  lineAt?: (keys: readonly string[]) => number,
): readonly Setting[] {
  const name = keys.join('.')
  const isMap = (each: unknown) => isObject(each) && !(each instanceof Date)
  if ([value].flat(Infinity).some(isMap))
    return Object.entries(value as object)
      .flatMap(([key, each]) => flattened(each, [...keys, key], file, lineAt))
      .map((each) => (Array.isArray(value) ? { ...each, list: name } : each))
  const quotedName = keys.map((key) => (key.includes('.') ? `"${key}"` : key)).join('.')
  const isList = Array.isArray(value)
  return [
    {
      name,
      value: String(value ?? ''),
      file,
      ...(lineAt && { line: lineAt(keys) }),
      ...(isList && { isList }),
      ...(quotedName !== name && { quotedName }),
    },
  ]
}
