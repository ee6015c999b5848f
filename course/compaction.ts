// handouts/compaction.md

import type { CleanedRecord, LogBounds, LogRecord } from './types.js'

export function remember(notes: Map<string, number>, record: LogRecord): void {}

export function keep(notes: Map<string, number>, record: CleanedRecord, nowMs: number): boolean {
  return true
}

export function cleanableEnd(log: LogBounds): number {
  return 0
}
