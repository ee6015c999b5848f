/** Describes what a power loss did to a disk. A missing sync has no event of its own, so this is where it shows. */

import { areSameBytes } from '../../protocol/bytes.ts'
import type { FileContents } from '../devices/sim-disk/power-loss.ts'
import type { Line } from './entry.ts'

/** One line for each file that has changed. Indexes are routine, and so are the other files of a log that lost records. */
export function powerLossLines(before: FileContents, after: FileContents): readonly Line[] {
  const lines = [...new Set([...before.keys(), ...after.keys()])].flatMap((path): readonly Line[] => {
    const what = changeOf(path, before, after)
    if (what === undefined) return []
    const partition = /([^/]+-\d+)\/[^/]+$/.exec(path)?.[1]
    const kind = path.endsWith('.log') ? 'cause' : /\.(time)?index$|\.tmp$/.test(path) ? 'routine' : 'decision'
    return [{ what, kind, ...(partition !== undefined && { partition }) }]
  })
  const damaged = new Set(lines.filter(({ kind }) => kind === 'cause').map(({ partition }) => partition))
  return lines.map((line) =>
    line.kind === 'decision' && damaged.has(line.partition) ? { ...line, kind: 'routine' } : line,
  )
}

function changeOf(path: string, before: FileContents, after: FileContents): string | undefined {
  const old = before.get(path)
  const now = after.get(path)
  if (old === undefined) return `has ${path} again, because its removal was not synced`
  if (now === undefined) return `loses ${path} (${old.bytes.length} bytes), because its directory entry was not synced`
  if (now.inode !== old.inode) return `has an older ${path} again, because its replacement was not synced`
  if (areSameBytes(old.bytes, now.bytes)) return undefined
  const isTorn = !areSameBytes(old.bytes.subarray(0, now.bytes.length), now.bytes)
  return `loses unsynced writes to ${path}: it has ${now.bytes.length} of ${old.bytes.length} bytes${isTorn ? ', some of them damaged' : ''}`
}
