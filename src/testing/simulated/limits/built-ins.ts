/**
 * The objects that all processes share: the real global object, JavaScript's classes and Node's modules. A kill cannot undo
 * a change to them, so data that is left there is reported. Changes are undone after each run, except for polyfills,
 * on which a package that is loaded once may rely.
 */

type Properties = ReadonlyMap<string | symbol, PropertyDescriptor>

/** `Reflect` is left out, because reflect-metadata changes it once for all runs. */
const watchedGlobals = [
  ...['Object', 'Function', 'Array', 'String', 'Number', 'Symbol', 'Date', 'RegExp', 'Error', 'Promise', 'Map', 'Set'],
  ...['JSON', 'Math', 'Intl', 'Buffer', 'URL', 'fetch', 'crypto', 'performance'],
]

export class BuiltIns {
  readonly #watched = new Map<object, { readonly name: string; readonly before: Properties }>()

  constructor() {
    for (const name of watchedGlobals) this.watch(name, Reflect.get(globalThis, name))
    this.watch('globalThis', globalThis)
  }

  watch(name: string, owner: object | undefined): void {
    if (owner === undefined || this.#watched.has(owner)) return
    this.#watched.set(owner, { name, before: propertiesOf(owner) })
    if (typeof owner === 'function') this.watch(`${name}.prototype`, owner.prototype)
  }

  /** Returns the names of the variables that were left behind, such as `Math.cache`. */
  restore(): readonly string[] {
    const left: string[] = []
    for (const [owner, { name, before }] of this.#watched) {
      const isGlobal = owner === globalThis
      for (const [key, now] of propertiesOf(owner)) {
        const old = before.get(key)
        // Node replaces many of its getters by their values on first use.
        if (old !== undefined && (!('value' in old) || Object.is(old.value, now.value))) continue
        const isVariable = isGlobal ? typeof key === 'string' : old === undefined && isData(now)
        if (isVariable) left.push(`${name}.${String(key)}`)
        if (old !== undefined) Reflect.defineProperty(owner, key, old)
        else if (isGlobal || isVariable) Reflect.deleteProperty(owner, key)
      }
      for (const [key, old] of before) if (!Object.hasOwn(owner, key)) Reflect.defineProperty(owner, key, old)
    }
    return left
  }
}

function propertiesOf(owner: object): Properties {
  return new Map(Reflect.ownKeys(owner).map((key) => [key, Reflect.getOwnPropertyDescriptor(owner, key)!]))
}

/** Polyfills add functions, symbols and hidden constants. */
function isData({ value, enumerable }: PropertyDescriptor): boolean {
  return enumerable === true && !['function', 'symbol', 'undefined'].includes(typeof value)
}
