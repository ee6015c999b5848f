/**
 * How users say what a file of records means: the name of a format, and options that settle what the file leaves open, as in
 * `key:value,null=NULL`.
 */

import { FileError } from '../file-error.ts'

/** In `key:value`, any separator may stand between the two words. */
export type FormatName = 'auto' | 'records' | 'values' | 'lines' | 'console' | `key${string}value`
export type ExportFormat = FormatName | `${FormatName},${string}=${string}`

/** A `copy` goes into a topic with its timestamps. A `sample` has decoded data and no timestamps. A `payload` has only values. */
export type ExportUse = 'copy' | 'sample' | 'payload'

export const FORMATS = 'auto, records, values, lines, console, or key:value with any separator'

/** What each option takes. */
const OPTIONS = {
  null: /^/,
  'key.null': /^/,
  split: /^(first|last)$/,
  columns: /^(key|headers|headers\+key)$/,
  blank: /^(keep|skip)$/,
  status: /^(keep|skip)$/,
  encoding: /^(text|base64)$/,
  'headers.encoding': /^(text|base64)$/,
  'headers.separator': /./,
  key: /./,
  value: /./,
  headers: /./,
  ignore: /./,
  placeholders: /^off$/,
}
type OptionName = keyof typeof OPTIONS

const OPTION_START = new RegExp(`,(?=(?:${Object.keys(OPTIONS).join('|')})=)`)

export function isExportFormat(format: unknown): format is ExportFormat {
  if (typeof format !== 'string') return false
  const { name, options } = partsOf(format)
  return (
    /^(auto|records|values|lines|console|key.+value)$/.test(name) &&
    options.every(([option, value]) => OPTIONS[option]?.test(value))
  )
}

/** How one file is read. */
export class Reading {
  readonly name: FormatName
  readonly use: ExportUse
  /** The name under which the user gives the format, for messages. */
  readonly flag: string
  /** What has been assumed of the lines so far, for the user. A copy has no assumptions. */
  readonly assumptions = new Set<string>()
  readonly #format: ExportFormat
  readonly #options: readonly (readonly [OptionName, string])[]

  constructor(format: ExportFormat, flag: string, use: ExportUse) {
    const { name, options } = partsOf(format)
    this.name = name as FormatName
    this.use = use
    this.flag = flag
    this.#format = format
    this.#options = options
  }

  /** Undefined unless the format has keys before its values. */
  get separator(): string | undefined {
    return this.name === 'console' ? '\t' : /^key(.+)value$/.exec(this.name)?.[1]?.replaceAll('\\t', '\t')
  }

  get hasOptions(): boolean {
    return this.#options.length > 0
  }

  /** An option that only applies to records in JSON, if one is given. */
  get recordOption(): OptionName | undefined {
    const isOfRecords = ([name, value]: readonly [string, string]) =>
      /^(key|value|headers|ignore)$/.test(name) || value === 'base64'
    return this.#options.find(isOfRecords)?.[0]
  }

  option(name: OptionName): string | undefined {
    return this.#options.findLast(([option]) => option === name)?.[1]
  }

  /** Whether the user has said that this text stands for null. Undefined if the user has said nothing. */
  meansNull(text: string, part: 'key' | 'value'): boolean | undefined {
    const general = this.option('null')
    const given = part === 'value' ? general : (this.option('key.null') ?? (general === 'none' ? undefined : general))
    return given === undefined ? undefined : given !== 'none' && given === text
  }

  /**
   * Takes a value that a tool writes both for null and for this text as a tombstone, unless that could delete data from a topic.
   * @throws {FileError} for a copy
   */
  assumeTombstone(text: string): null {
    const meaning = text === '' ? 'empty' : `the text ${text}`
    if (this.use === 'copy')
      throw this.doubt(`its value may be ${meaning}, or it may be a tombstone`, {
        [`null=${text}`]: 'for a tombstone',
        'null=none': `if it is ${meaning}`,
      })
    this.assume(`a value that may be ${meaning} is a tombstone`, 'null=none')
    return null
  }

  /** `option` says the opposite. */
  assume(what: string, option: string): void {
    this.assumptions.add(`${what} (${this.flag} '${this.#format},${option}' keeps it)`)
  }

  ignores(field: string): boolean {
    return this.#options.some(([option, value]) => option === 'ignore' && value === field)
  }

  /** The error for a file with several meanings. `choices` has the option for each meaning. */
  doubt(cause: string, choices: Readonly<Record<string, string>>): FileError {
    const advice = Object.entries(choices).map(([option, meaning]) => `to '${this.#format},${option}' ${meaning}`)
    return new FileError(`${cause}; set ${this.flag} ${advice.join(', or ')}`)
  }
}

function partsOf(format: string): { name: string; options: readonly (readonly [OptionName, string])[] } {
  const [name = '', ...written] = format.split(OPTION_START)
  const options = written.map((each) => {
    const at = each.indexOf('=')
    return [each.slice(0, at) as OptionName, each.slice(at + 1).replaceAll('\\t', '\t')] as const
  })
  return { name, options }
}
