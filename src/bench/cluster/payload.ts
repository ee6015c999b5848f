/** The user's own records, which a benchmark sends instead of generated events. */

export interface Payload {
  /** Its name in the report, such as that of its file. */
  readonly name: string
  readonly values: readonly Uint8Array[]
  readonly totalBytes: number
  /** Rounded, and at least 1. */
  readonly meanBytes: number
}

/** A larger record does not fit in a batch that brokers accept by default. */
export const PAYLOAD_RECORD_BYTES_MAX = 1_000_000

/** `values` has at least one value. */
export function payloadOf(name: string, values: readonly Uint8Array[]): Payload {
  const totalBytes = values.reduce((sum, { length }) => sum + length, 0)
  return { name, values, totalBytes, meanBytes: Math.max(1, Math.round(totalBytes / values.length)) }
}

/** The batch sizes that the payload fills without repeating a record. Repeated records would compress far too well. */
export function sizesFilledBy({ totalBytes }: Payload, batchBytes: readonly number[]): readonly number[] {
  return batchBytes.filter((bytes) => bytes <= totalBytes)
}
