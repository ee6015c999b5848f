/** `Map.prototype.getOrInsertComputed`, which is too new for the browsers that run the lab. Code that needs Node calls the method. */

/** Returns the value of the key. If the map has none, it stores and returns the result of `create`. */
export function getOrInsert<Key, Value>(map: Map<Key, Value>, key: Key, create: () => NoInfer<Value>): Value {
  const known = map.get(key)
  if (known !== undefined) return known
  const created = create()
  map.set(key, created)
  return created
}
