/** `Map.groupBy` and `Map.prototype.getOrInsertComputed`, which Node 20 does not have. */

/** Groups the items by key. The groups are in order of first appearance, and each keeps the order of its items. */
export function groupBy<Key, Item>(items: Iterable<Item>, keyOf: (item: Item) => Key): Map<Key, Item[]> {
  const groups = new Map<Key, Item[]>()
  for (const item of items) getOrInsert(groups, keyOf(item), () => []).push(item)
  return groups
}

/** Returns the value of the key. If the map has none, it stores and returns the result of `create`. */
export function getOrInsert<Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const known = map.get(key)
  if (known !== undefined) return known
  const created = create()
  map.set(key, created)
  return created
}
