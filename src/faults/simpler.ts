/** Shrinks a fault as its entry says. Repeating this step comes to an end. */

import { catalogue, type Kind } from './catalogue.ts'

const shrinkers = {
  shorter: (ms: number) => [1, 100, 1000, 5000].filter((round) => round < ms),
  off: (isOn: boolean) => (isOn ? [false] : []),
  'one-item': (items: readonly unknown[]) => (items.length < 2 ? [] : items.map((item) => [item])),
  'fewer-items': (items: readonly unknown[]) => (items.length < 2 ? [] : items.map((_, at) => items.toSpliced(at, 1))),
}

/** Milder versions of a fault, the mildest first. */
export function simplerFaults<F extends { readonly kind: Kind }>(fault: F): readonly F[] {
  const { milder, fields } = catalogue[fault.kind]
  const ofFields = Object.entries(fields).flatMap(([name, { shrinks }]) => {
    const value = fault[name as keyof F]
    if (shrinks === undefined || value === undefined) return []
    return shrinkers[shrinks](value as never).map((simpler) => ({ ...fault, [name]: simpler }))
  })
  return milder === undefined ? ofFields : [{ ...fault, kind: milder }, ...ofFields]
}
