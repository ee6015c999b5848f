/** A map that creates an entry when it is first asked for. */
export class DefaultMap<Key, Value> extends Map<Key, Value> {
  readonly #create: (key: Key) => Value

  constructor(create: (key: Key) => Value) {
    super()
    this.#create = create
  }

  of(key: Key): Value {
    return this.get(key) ?? this.set(key, this.#create(key)).get(key)!
  }
}
