/** The names by which users say how a file of records is written. */

/** In `key:value`, any separator may stand between the two words. */
export type ExportFormat = 'auto' | 'records' | 'values' | 'lines' | 'console' | `key${string}value`

export const FORMATS = 'auto, records, values, lines, console, or key:value with any separator'

export function isExportFormat(name: unknown): name is ExportFormat {
  return typeof name === 'string' && /^(auto|records|values|lines|console|key.+value)$/.test(name)
}

/** Returns undefined unless the format has keys before its values. */
export function separatorOf(format: ExportFormat): string | undefined {
  return format === 'console' ? '\t' : /^key(.+)value$/.exec(format)?.[1]?.replaceAll('\\t', '\t')
}
