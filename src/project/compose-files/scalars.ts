/** The text that Compose makes of a YAML scalar without quotes. It reads numbers, truth values and dates, and prints them as Go does. */

const INTEGER = /^([-+]?)(?:(0[xX][\da-fA-F]+|0[bB][01]+|0[oO][0-7]+|[1-9]\d*)|0([0-7]*))$/
const FLOAT = /^[-+]?(\.\d+|\d+(\.\d*)?)([eE][-+]?\d+)?$/
const TIME = /^(\d{4})-(\d\d?)-(\d\d?)(?:([Tt]| +)(\d\d?):(\d\d?):(\d\d?)([.,]\d+)?(Z|[-+]\d\d:\d\d)?)?$/

/** Returns null for YAML's null, and undefined if the text is not the same on every machine. */
export function plainScalar(text: string): string | null | undefined {
  if (/^(|~|null|Null|NULL)$/.test(text)) return null
  if (/^(True|TRUE|False|FALSE)$/.test(text)) return text.toLowerCase()
  if (/^([-+]?\.(inf|Inf|INF)|\.(nan|NaN|NAN))$/.test(text)) return undefined
  if (TIME.test(text)) return timeText(text)
  if (text === '-0' || !/^[-+.\d]/.test(text)) return text
  const digits = text.startsWith('.') ? text.replace(/(?<=\d)_(?=\d)/g, '') : text.replaceAll('_', '')
  const [, sign, magnitude, octal] = INTEGER.exec(digits) ?? []
  if (sign !== undefined) {
    const value = BigInt(magnitude ?? `0o0${octal}`)
    if (value < { '': 2n ** 64n, '+': 2n ** 63n, '-': 2n ** 63n + 1n }[sign as '' | '+' | '-'])
      return String(sign === '-' ? -value : value)
  }
  return FLOAT.test(digits) && Number.isFinite(Number(digits)) ? floatText(Number(digits)) : text
}

function floatText(value: number): string {
  const [digits, exponent] = value.toExponential().split('e') as [string, string]
  if (Object.is(value, -0)) return '-0'
  if (Number(exponent) >= -4 && Number(exponent) < 6) return String(value)
  return `${digits}e${exponent[0]}${exponent.slice(1).padStart(2, '0')}`
}

/** Go names the zone of a time with an offset after the machine's. */
function timeText(text: string): string | undefined {
  const [, year, month, day, mark, hour = '0', minute = '0', second = '0', fraction = '', zone] = TIME.exec(text)!
  const two = (part = '') => part.padStart(2, '0')
  const time = `${year}-${two(month)}-${two(day)}T${two(hour)}:${two(minute)}:${two(second)}`
  const isTime = new Date(`${time}Z`).toJSON()?.startsWith(time) && /t/i.test(mark ?? '') === (zone !== undefined)
  if (!isTime) return text
  if (zone !== undefined && zone !== 'Z') return undefined
  return `${time.replace('T', ' ')}${`.${fraction.slice(1, 10)}`.replace(/\.?0*$/, '')} +0000 UTC`
}
