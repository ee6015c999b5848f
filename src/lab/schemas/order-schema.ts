/** The schema of an order, the changes that a student can make to it, and an order in the two text formats. */

import { inBoth } from '../bilingual.ts'
import type { Command } from '../scenes/app.ts'
import type { Datum, Field } from './avro.ts'

export interface SchemaChange extends Command {
  /** Applying a change twice is the same as applying it once. */
  readonly apply: (fields: readonly Field[]) => readonly Field[]
}

export const firstFields: readonly Field[] = [
  { name: 'id', type: 'int' },
  { name: 'item', type: 'string' },
  { name: 'price', type: 'int' },
]

const adding = (added: Field) => (fields: readonly Field[]) =>
  fields.some(({ name }) => name === added.name) ? fields : [...fields, added]

export const addCoupon: SchemaChange = {
  id: 'add-coupon',
  name: inBoth('Add coupon (has default)', 'coupon 추가(기본값 있음)'),
  apply: adding({ name: 'coupon', type: 'string', default: '' }),
}

export const removePrice: SchemaChange = {
  id: 'remove-price',
  name: inBoth('Remove price', 'price 삭제'),
  apply: (fields) => fields.filter(({ name }) => name !== 'price'),
}

export const schemaChanges: readonly SchemaChange[] = [
  addCoupon,
  {
    id: 'add-city',
    name: inBoth('Add city (no default)', 'city 추가(기본값 없음)'),
    apply: adding({ name: 'city', type: 'string' }),
  },
  {
    id: 'price-as-text',
    name: inBoth('Make price a string', 'price를 문자열로'),
    apply: (fields) => fields.map((field) => (field.name === 'price' ? { ...field, type: 'string' } : field)),
  },
  removePrice,
]

/** The words are short, so that an order in XML fits on one line. */
const ITEMS = ['tea', 'hat', 'pen', 'bag', 'ink', 'cup']
const COUPONS = ['VIP', 'LUCKY', 'SALE', 'HELLO', 'GIFT']

/** The order with this number, as a datum of these fields. */
export function orderDatum(fields: readonly Field[], order: number): Datum {
  const all: Datum = {
    id: order,
    item: ITEMS[order % ITEMS.length]!,
    price: 1000 * (1 + ((order * 7) % 40)),
    coupon: COUPONS[order % COUPONS.length]!,
    city: 'Seoul',
  }
  return Object.fromEntries(fields.map(({ name, type }) => [name, type === 'int' ? all[name]! : String(all[name])]))
}

/** The text that is registered. */
export function schemaText(fields: readonly Field[]): string {
  return JSON.stringify({ type: 'record', name: 'Order', fields })
}

/** Without a declaration or white space. No value of an order needs escaping. */
export function xmlOf(datum: Datum): string {
  const elements = Object.entries(datum).map(([name, value]) => `<${name}>${value}</${name}>`)
  return `<Order>${elements.join('')}</Order>`
}
