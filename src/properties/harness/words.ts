/** Values as a reader of a story sees them. */

import { errorName } from '../../../src/protocol/errors.ts'
import { counted } from '../../../src/render/figures.ts'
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
