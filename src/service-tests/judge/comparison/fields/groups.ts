/** Groups the items of a place by what is compared of them. */

import type { InputNames } from '../../outcome/input-names.ts'
import { type Item, isIdField, OWNER } from '../../outcome/outcome.ts'
import { type Fields, serialView } from './views.ts'

export interface Group {
  /** The first of its items. */
  readonly item: Item
  readonly items: readonly Item[]
  readonly count: number
  /** The names of the inputs that they mention. */
  readonly inputs: readonly string[]
}

/** By the result of `keyOf`. */
export function groupsOf(items: readonly Item[], fields: Fields, names: InputNames): ReadonlyMap<string, Group> {
  const groups = new Map<string, Group & { items: Item[]; count: number }>()
  const isRead = (field: string) => {
    const view = fields.get(field)
    return view !== undefined && view !== serialView && view.kind !== 'presence' && view.kind !== 'winner'
  }
  for (const item of items) {
    const group = groups.getOrInsertComputed(keyOf(item, fields), () => {
      return { item, items: [], count: 0, inputs: mentionsIn(item, names, isRead) }
    })
    group.count = group.items.push(item)
  }
  return groups
}

/** Equal for items that agree in all that is compared. An item with few of the place's fields costs no more than it has. */
export function keyOf(item: Item, fields: Fields): string {
  const views = [...item].flatMap(([field, value]) =>
    fields.has(field) ? [[field, fields.get(field)!.of(value)]] : [],
  )
  return JSON.stringify(views.sort(([a], [b]) => (a! < b! ? -1 : 1)))
}

/** The inputs that these fields of the item mention. Default: all fields. */
export function mentionsIn(item: Item, names: InputNames, isRead = (_field: string) => true): readonly string[] {
  const owner = item.get(OWNER)
  if (owner !== undefined) return names.in(owner)
  // A small number equals the name of an input by chance, unless its field identifies the item.
  const telling = [...item].filter(
    ([field, value]) => isRead(field) && (!/^\d{1,4}$/.test(value) || field === 'key' || isIdField(field)),
  )
  return [...new Set(telling.flatMap(([, value]) => names.in(value)))].sort()
}

export function withoutBackground(items: readonly Item[], names: InputNames): readonly Item[] {
  return items.filter((item) => mentionsIn(item, names).length > 0)
}
