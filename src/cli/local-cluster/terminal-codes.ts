/** Terminal escape sequences (ECMA-48 and xterm's private modes). */

const ESC = '\u001b['

export const CLEAR_SCREEN = `${ESC}0m${ESC}2J`
/** Switches to the alternate screen, hides the cursor and turns off line wrapping. `LEAVE_SCREEN` undoes this. */
export const ENTER_SCREEN = `${ESC}?1049h${ESC}?25l${ESC}?7l${CLEAR_SCREEN}`
export const LEAVE_SCREEN = `${ESC}0m${ESC}?7h${ESC}?25h${ESC}?1049l`

/** Shell commands that note the terminal's input mode, and later restore that mode, the screen and the cursor. */
export const SAVE_TERMINAL = 'modes=$(stty -g </dev/tty)'
export const RESTORE_TERMINAL = `[ -n "$modes" ] && stty "$modes" </dev/tty; printf '${LEAVE_SCREEN}' >/dev/tty`

/** Moves the cursor to the start of a row, counted from 0. */
export function moveTo(row: number): string {
  return `${ESC}${row + 1};1H`
}

/** Applies a style to the text and resets it afterwards. */
export function styled(text: string, style: 'bold' | 'dim' | 'inverse'): string {
  const code = { bold: 1, dim: 2, inverse: 7 }[style]
  return `${ESC}${code}m${text}${ESC}0m`
}
