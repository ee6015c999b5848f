/**
 * The error for a committed record that cannot be applied: its type is unknown, or it contradicts earlier records (for
 * example, it changes a partition that does not exist). It is not an assertion, because the log came from the disk or
 * from another controller. Skipping the record would leave this node with a different state than the others, so the
 * node stops. Kafka calls this a fatal fault of the metadata loader.
 */

/** The message names the record and what it contradicts. */
export class MetadataError extends Error {
  override readonly name = 'MetadataError'
}

/** Returns `value`. @throws {MetadataError} with the message `claim` if it is undefined. */
export function found<T>(value: T | undefined, claim: string): T {
  if (value === undefined) throw new MetadataError(`${claim}; the metadata log contradicts itself`)
  return value
}
