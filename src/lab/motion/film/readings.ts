/** Which records each consumer read, which of them its group had read before, and which it dropped in a crash. */

import type { Flight } from './flights.ts'
import { type Located, offsetsIn, type PartitionHistory } from './partition-history.ts'
import type { Machine, Subject } from './subject.ts'

export interface Reading extends Located {
  readonly client: string
  /** The client's group, or its own name if it has none. */
  readonly reader: string
  readonly atUs: number
  /** Whether the same reader had started to process this record before. */
  isRepeated: boolean
  /** When the client died while it was processing the record. */
  interruptedUs?: number
  /** When the same reader next started to process it. */
  repeatedUs?: number
}

/** In time order. Clients that do not report their processing have read what they fetched. */
export function readingsOf(
  subject: Subject,
  histories: readonly PartitionHistory[],
  flights: readonly Flight[],
): readonly Reading[] {
  const processed = histories.flatMap((history) => processedIn(subject, history))
  const reporting = new Set([...processed, ...subject.ownerships].map(({ client }) => client))
  const fetched = flights.flatMap(({ kind, cargo, message: { from, to, sentUs, arrivedUs } }): readonly Reading[] => {
    if (kind !== 'fetch' || arrivedUs === undefined) return []
    const client = subject.machines.find(({ id }) => id === to)!.name
    if (reporting.has(client)) return []
    const history = histories.find(({ name }) => name === cargo.partition)!
    const { baseOffset = 0, count } = cargo
    // A damaged batch can claim billions of offsets.
    const endOffset = Math.min(baseOffset + count, history.endOffsetMax)
    return offsetsIn({ baseOffset: Math.max(0, baseOffset), endOffset }).map((offset) => {
      return { ...history.locate(from, offset, sentUs), client, reader: client, atUs: arrivedUs, isRepeated: false }
    })
  })
  // No application receives a marker.
  const ofRecords = [...processed, ...fetched].filter(({ batch }) => batch?.summary?.marker === undefined)
  return ofRecords.sort((one, other) => one.atUs - other.atUs)
}

function processedIn({ machines, groupOf }: Subject, history: PartitionHistory): readonly Reading[] {
  const all: Reading[] = []
  const inWork = new Map<string, readonly Reading[]>()
  const latest = new Map<string, Reading>()
  const readerOf = (client: Machine | undefined, atUs: number): string =>
    client === undefined ? '' : groupOf(client, atUs)
  for (const { atUs, change } of history.recording.steps) {
    if (change.kind === 'processed' && !change.isWhole) {
      for (const reading of inWork.get(change.client) ?? []) reading.interruptedUs = atUs
    }
    if (change.kind !== 'processing') continue
    const { client } = change
    const reader =
      readerOf(
        machines.find(({ name }) => name === client),
        atUs,
      ) || client
    const readings = (change.offsets ?? offsetsIn(change)).map((offset): Reading => {
      const located = history.locate(history.lastLeaderAt(atUs) ?? -1, offset, atUs)
      const key = `${reader} ${offset} ${located.batch?.epoch}`
      const earlier = latest.get(key)
      if (earlier !== undefined) earlier.repeatedUs = atUs
      const reading = { ...located, client, reader, atUs, isRepeated: earlier !== undefined }
      latest.set(key, reading)
      return reading
    })
    inWork.set(client, readings)
    all.push(...readings)
  }
  return all
}
