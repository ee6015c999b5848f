/**
 * Log lines on standard error, as text or as one JSON object per line. The format is global to the process, like
 * standard error itself: call `logAs` before the first line.
 */

import type { LogLevel } from '../../broker/observe/observer.ts'
import { secrets } from '../../real/secrets/secrets.ts'
import { printable } from '../../render/printable.ts'

export const logFormats = ['text', 'json'] as const
export type LogFormat = (typeof logFormats)[number]

export interface LogEntry {
  /** ISO 8601. Default: now. */
  readonly time?: string
  readonly level: LogLevel
  readonly message: string
  /** The node that logs the line. Default: the node of this process, if it runs one. */
  readonly nodeId?: number
}

const written: { format: LogFormat; nodeId: number | undefined } = { format: 'text', nodeId: undefined }

/** Sets the format, and the default node id, of all later lines. */
export function logAs(format: LogFormat, nodeId?: number): void {
  written.format = format
  written.nodeId = nodeId
  // Node's own listener prints warnings as text.
  if (format === 'json')
    process.removeAllListeners('warning').on('warning', ({ message }) => sayLogLine('warn', message))
}

export function sayEntry({ time = new Date().toISOString(), level, message: text, nodeId }: LogEntry): void {
  const message = secrets.hide(text)
  if (written.format === 'json') {
    process.stderr.write(`${JSON.stringify({ time, level, nodeId: nodeId ?? written.nodeId, message })}\n`)
  } else {
    const who = nodeId === undefined ? '' : `broker ${nodeId}: `
    process.stderr.write(`${time} ${level} ${printable(`${who}${message}`)}\n`)
  }
}

export function sayLogLine(level: LogLevel, message: string): void {
  sayEntry({ level, message })
}

export function say(message: string): void {
  sayLogLine('info', message)
}

/** Writes an error or warning of the command itself, such as the reason why it exits. */
export function sayFailure(message: string): void {
  if (written.format === 'json') sayLogLine('error', message)
  else process.stderr.write(`samsa: ${secrets.hide(message)}\n`)
}
