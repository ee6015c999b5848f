/** Renders a link as a QR code for the terminal, if the optional package uqr is installed. */

/// <reference path="./uqr.d.ts" />

import { systemCodeOf } from '../../../real/system-errors.ts'

/** The quiet zone that scanners need, in modules. */
const BORDER = 4
/** Black on white, whatever the colours of the terminal are. */
const [PAPER, END] = ['\u001b[38;5;16;48;5;231m', '\u001b[0m']

/** Returns undefined if uqr is not installed. Each line of text shows two rows of the code. */
export async function qrCodeOf(link: string): Promise<string | undefined> {
  const encode = await loadEncode()
  if (encode === undefined) return undefined
  const { data } = encode(link, { border: BORDER })
  const lines = data.flatMap((upper, row) => {
    if (row % 2 === 1) return []
    const lower = data[row + 1]
    return `${PAPER}${upper.map((isDark, column) => blockOf(isDark, lower?.[column] ?? false)).join('')}${END}\n`
  })
  return lines.join('')
}

async function loadEncode(): Promise<typeof import('uqr')['encode'] | undefined> {
  try {
    return (await import('uqr')).encode
  } catch (error) {
    if (systemCodeOf(error) === 'ERR_MODULE_NOT_FOUND') return undefined
    throw error
  }
}

function blockOf(isUpperDark: boolean, isLowerDark: boolean): string {
  if (isUpperDark) return isLowerDark ? '█' : '▀'
  return isLowerDark ? '▄' : ' '
}
