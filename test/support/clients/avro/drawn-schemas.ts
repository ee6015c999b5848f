/**
 * Pairs of Avro schemas, drawn: the second is the first after a few changes that people make, or one of its own. Most are
 * right, some hold a mistake.
 */

import { KeyedDraws } from '../../../../src/sim/draws/keyed-draws.ts'
import { KeyedRandom } from '../../../../src/sim/draws/keyed-random.ts'
import { drawBelow } from '../../../../src/world/random.ts'

type Schema = string | readonly Schema[] | { readonly [name: string]: unknown }

/** A reader's schema and a writer's, as JSON on one line each. */
export type SchemaPair = readonly [reader: string, writer: string]

type Choose = <T>(from: readonly T[]) => T

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string']
const FIELDS = ['a', 'b', 'c', 'd']
/** Never the field's own name: Avro throws at that. */
const ALIASES = [['e'], ['x', 'f'], ['e', 'f']]
const SYMBOLS = ['RED', 'GREEN', 'BLUE']
const DEPTH_MAX = 3

/** The same for the same seed. */
export function drawnPairs(count: number, seed: number): readonly SchemaPair[] {
  const random = new KeyedRandom(new KeyedDraws(seed), 0, 0)
  const choose: Choose = (from) => from[drawBelow(random, from.length)]!
  return Array.from({ length: count }, () => {
    const writer = new Schemas(choose).type(0)
    const reader = choose([true, true, true, false]) ? changed(writer, choose) : new Schemas(choose).type(0)
    return [JSON.stringify(reader), JSON.stringify(writer)]
  })
}

/** Draws one schema. */
class Schemas {
  readonly #choose: Choose
  readonly #declared: string[] = []

  constructor(choose: Choose) {
    this.#choose = choose
  }

  type(depth: number): Schema {
    const choose = this.#choose
    const simple = ['primitive', 'primitive', 'logical', 'named']
    const kinds = [...simple, 'record', 'record', 'record', 'enum', 'fixed', 'array', 'map', 'union', 'union']
    switch (choose(depth < DEPTH_MAX ? (depth === 0 ? kinds.slice(4) : kinds) : simple)) {
      case 'record':
        return this.#record(depth)
      case 'enum':
        return { ...this.#head('enum', ['E', 'F']), ...this.#symbols() }
      case 'fixed':
        return { ...this.#head('fixed', ['F', 'G']), size: choose([4, 16]) }
      case 'array':
        return { type: 'array', items: this.type(depth + 1) }
      case 'map':
        return { type: 'map', values: this.type(depth + 1), ...choose([{}, { unit: 'cm', precision: 1.5e-7 }]) }
      case 'union':
        return this.#union(depth)
      case 'logical':
        return choose([
          ...[
            { type: 'long', logicalType: 'timestamp-millis' },
            { type: 'string', 'avro.java.string': 'String' },
          ],
          { type: 'bytes', logicalType: 'decimal', precision: 4, scale: 2 },
        ])
      case 'named':
        return this.#declared.length > 0 ? choose(this.#declared) : 'long'
      default:
        return choose(PRIMITIVES)
    }
  }

  #head(type: string, names: readonly string[]): Record<string, unknown> {
    const choose = this.#choose
    // Of two declarations of one name Avro drops the second in silence, which nobody wants.
    const name = `${choose(names)}${this.#declared.length === 0 ? '' : this.#declared.length}`
    const namespace = choose([undefined, undefined, undefined, 'shop', 'shop.eu', ''])
    this.#declared.push(namespace === undefined || namespace === '' ? name : `${namespace}.${name}`)
    const aliases = choose([undefined, undefined, undefined, ['R'], ['shop.S', 'Q']])
    return { type, name, namespace, aliases, doc: choose([undefined, undefined, 'what it is']) }
  }

  #symbols(): Record<string, unknown> {
    const symbols = SYMBOLS.slice(0, this.#choose([1, 2, 3]))
    return { symbols, default: this.#choose([undefined, undefined, undefined, undefined, 'RED', 'RED', 'BLUE']) }
  }

  #record(depth: number): Schema {
    const head = this.#head('record', ['R', 'S', 'T'])
    const names = FIELDS.slice(0, this.#choose([0, 1, 2, 3, 4]))
    return { ...head, fields: names.map((name) => this.#field(name, depth)) }
  }

  #field(name: string, depth: number): Schema {
    const choose = this.#choose
    const type = this.type(depth + 1)
    const fallback = choose([true, false]) ? { default: fitting(type, choose) } : {}
    const order = choose([undefined, undefined, undefined, 'descending', 'ignore'])
    return { name, type, ...fallback, order, aliases: choose([undefined, undefined, ...ALIASES]) }
  }

  #union(depth: number): Schema {
    const drawn = [0, 1, 2].slice(0, this.#choose([1, 2, 3])).map(() => this.type(depth + 1))
    const branches = drawn.filter((branch) => !Array.isArray(branch) || this.#choose([true, false, false, false]))
    return this.#choose([true, false]) ? ['null', ...branches.filter((branch) => branch !== 'null')] : branches
  }
}

/** A default that fits, mostly; undefined is none. */
function fitting(type: Schema, choose: Choose): unknown {
  if (choose([true, ...Array.from({ length: 20 }, () => false)])) return choose(['x', 1, 1.5, null, {}, []])
  if (Array.isArray(type)) return type.length === 0 ? undefined : fitting(choose(type as readonly Schema[]), choose)
  const kind = typeof type === 'string' ? type : (type as { readonly type: string }).type
  const values: Readonly<Record<string, readonly unknown[]>> = {
    null: [null],
    boolean: [true],
    int: [0, -7, 2_147_483_647],
    long: [0, 5_000_000_000],
    string: ['', 'é "x"'],
    float: [0, 1.5, 1e-5],
    double: [0.1, 1e20, 3],
    bytes: ['\u00ff'],
    enum: ['RED'],
    fixed: ['abcd'],
    array: [[]],
    map: [{}],
    record: [{}, undefined, undefined, undefined],
  }
  return choose(values[kind] ?? [undefined])
}

/** The schema after one to three changes. */
function changed(schema: Schema, choose: Choose): Schema {
  const copy = JSON.parse(JSON.stringify({ schema })) as { schema: Schema }
  for (let left = choose([1, 2, 3]); left > 0; left--) {
    const places = placesIn(copy)
    if (places.length > 0) changeAt(choose(places), `Z${left}`, choose)
  }
  return copy.schema
}

type Place = { [name: string]: unknown }

/** Every object in it that holds or is a type. */
function placesIn(value: unknown): Place[] {
  if (typeof value !== 'object' || value === null) return []
  return [...(Array.isArray(value) ? [] : [value as Place]), ...Object.values(value).flatMap(placesIn)]
}

function changeAt(place: Place, newName: string, choose: Choose): void {
  const { fields, symbols } = place as { fields?: unknown[]; symbols?: string[] }
  if (Array.isArray(fields)) {
    const name = choose([...FIELDS, ...ALIASES.flat()])
    const added = { name, type: choose(PRIMITIVES), ...choose([{}, { default: null }]) }
    const without = fields.filter((field) => (field as Place)['name'] !== name)
    place['fields'] = choose([
      without,
      [...without, { ...added, type: ['null', 'string'] }],
      [...without, added],
      fields,
    ])
  } else if (Array.isArray(symbols)) {
    place['symbols'] = choose([SYMBOLS, SYMBOLS.slice(0, 1), [...symbols, 'PINK']])
  } else if (typeof place['size'] === 'number') place['size'] = choose([4, 16])
  if (place['name'] !== undefined && choose([true, false, false, false])) place['name'] = newName
  if (place['aliases'] !== undefined && choose([true, false])) place['aliases'] = choose(ALIASES)
  for (const part of ['type', 'items', 'values', 'schema']) {
    const type = place[part]
    if (!PRIMITIVES.includes(type as string) || place['logicalType'] !== undefined) continue
    const other = choose(PRIMITIVES)
    place[part] =
      part === 'type' && place['name'] === undefined ? other : choose([other, [type, other], ['null', type]])
  }
}
