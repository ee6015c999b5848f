/** Java's hash of a string, and the order in which a `HashMap` lists its keys. Kafka promises no order, but tests of clients rely on it. */

/** `String.hashCode`: a signed 32-bit hash of the UTF-16 code units. */
export function javaHash(text: string): number {
  let hash = 0
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0
  return hash
}

/** Sorts by the bucket of each key. `buckets` is a power of two. Items of one bucket keep their order. */
export function inJavaOrder<Item>(items: readonly Item[], keyOf: (item: Item) => string, buckets = 16): Item[] {
  const placed = items.map((item) => {
    const hash = javaHash(keyOf(item))
    return { item, bucket: (hash ^ (hash >>> 16)) & (buckets - 1) }
  })
  return placed.sort((a, b) => a.bucket - b.bucket).map(({ item }) => item)
}
