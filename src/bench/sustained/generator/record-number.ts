/** A record carries its number in a header, so that its value stays as the workload defines it. */

import type { ConsumedRecord } from '../../../client/fetched-records.ts'

const KEY = 'n'
const BYTES = 6

export function numberHeaders(record: number): readonly { key: string; value: Uint8Array }[] {
  const value = Buffer.allocUnsafe(BYTES)
  value.writeIntBE(record, 0, BYTES)
  return [{ key: KEY, value }]
}

/** Returns undefined for a record that the benchmark did not write. */
export function numberOf({ headers }: ConsumedRecord): number | undefined {
  const value = headers.find(({ key }) => key === KEY)?.value
  return value?.length === BYTES ? Buffer.from(value.buffer, value.byteOffset, BYTES).readIntBE(0, BYTES) : undefined
}
