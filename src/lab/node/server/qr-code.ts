/** Renders a link as a QR code for the terminal. */

import { encode } from 'uqr'

/** The quiet zone that scanners need, in modules. */
const BORDER = 4
/** Black on white, whatever the colours of the terminal are. */
const PAPER = '\u001b[38;5;16;48;5;231m'
const END = '\u001b[0m'

/** Each line of text shows two rows of the code. */
export function qrCodeOf(link: string): string {
  const { data } = encode(link, { border: BORDER })
  const lines = data.flatMap((upper, row) => {
    if (row % 2 === 1) return []
    const lower = data[row + 1]
    return `${PAPER}${upper.map((isDark, column) => blockOf(isDark, lower?.[column] ?? false)).join('')}${END}\n`
  })
  return lines.join('')
}

function blockOf(isUpperDark: boolean, isLowerDark: boolean): string {
  if (isUpperDark) return isLowerDark ? '█' : '▀'
  return isLowerDark ? '▄' : ' '
}
