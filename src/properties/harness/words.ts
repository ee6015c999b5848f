/** Values as a reader of a story sees them. */

import { errorName } from '../../protocol/errors.ts'
import { counted } from '../../render/figures.ts'
import type { DiskOperation, DiskVerdict } from '../../sim/devices/sim-disk/disk-faults.ts'
import type { Settings } from './setups.ts'

/** `highWatermark` becomes `high watermark`. */
export function spaced(name: string): string {
  return name.replace(/(?<=[a-z\d])[A-Z](?![A-Z])/g, (letter) => ` ${letter.toLowerCase()}`)
}

/** `1, 2 and 3`, or `none`. */
export function listed(items: Iterable<unknown>, ifEmpty = 'none'): string {
  const texts = Array.from(items, nested)
  return texts.length < 2 ? (texts[0] ?? ifEmpty) : `${texts.slice(0, -1).join(', ')} and ${texts.at(-1)}`
}

/** Any value without JSON's punctuation: `leader epoch 3, ISR [1, 2], error FENCED_LEADER_EPOCH`. */
export function inWords(value: unknown): string {
  if (value === undefined || value === null) return 'none'
  if (typeof value === 'boolean') return value ? 'yes' : 'no'
  if (typeof value !== 'object') return value === '' ? '""' : String(value)
  if (value instanceof Uint8Array) return counted(value.length, 'byte')
  if (value instanceof Map) return inWords(Object.fromEntries(value))
  if (Symbol.iterator in value) return `[${Array.from(value as Iterable<unknown>, nested).join(', ')}]`
  const fields = Object.entries(value).filter(([, field]) => field !== undefined)
  return fields.map(([name, field]) => fieldInWords(name, field)).join(', ') || 'nothing'
}

/** `segment.bytes=240, retention.ms=-1`, without the settings that Kafka lacks and those that are switched off by a huge value. */
export function settingsInWords(settings: Settings): string {
  const shown = Object.entries(settings).filter(
    ([name, value]) => !name.startsWith('internal.') && !(Number(value) >= 1e12),
  )
  return shown.map(([name, value]) => `${name}=${value}`).join(', ') || 'the defaults'
}

/** `the power fails during the sync of a-0/0.log`. The operation may be a description, such as `the next write`. */
export function diskFaultInWords(
  verdict: DiskVerdict | { readonly kind: 'busy' },
  operation: Pick<DiskOperation, 'kind' | 'path'> | string,
): string {
  const what =
    typeof operation === 'string'
      ? operation
      : `the disk operation "${spaced(operation.kind)} ${operation.path.replace(/\b0+(?=\d)/, '') || '.'}"`
  if (verdict.kind === 'crash')
    return `${verdict.how === 'kill' ? 'the process is killed' : 'the power fails'} ${verdict.when} ${what}`
  if (verdict.kind === 'delay') return `${what} takes ${verdict.us / 1000} ms`
  const fates: Record<string, string> = {
    busy: 'finds its file in use by another program',
    full: 'finds the disk full',
    torn: 'fails halfway',
  }
  return `${what} ${fates[verdict.kind] ?? 'fails with an I/O error'}`
}

/** How a process has ended, as the model names it: `a power loss`. */
export function endInWords(how: string): string {
  return { clean: 'a clean shutdown', 'process-kill': 'a crash' }[how] ?? `a ${how.replaceAll('-', ' ')}`
}

/** Work that is measured in the simulator's events, which are mostly completions of I/O and timers. */
export function progressInWords(events: number): string {
  return counted(events, 'internal event')
}

function fieldInWords(name: string, value: unknown): string {
  if (/errorCode$/i.test(name) && typeof value === 'number') return `error ${errorName(value)}`
  if (name.includes('.')) return `${name}=${nested(value)}`
  if (/[a-z]Ms$/.test(name) && typeof value === 'number') return `${spaced(name.slice(0, -2))} ${value} ms`
  return `${spaced(name).replace(/\b(isr|elr)\b/, (word) => word.toUpperCase())}${typeof value === 'boolean' ? ':' : ''} ${nested(value)}`
}

function nested(value: unknown): string {
  const isRecord = typeof value === 'object' && value !== null && (value instanceof Map || !(Symbol.iterator in value))
  return isRecord ? `(${inWords(value)})` : inWords(value)
}
