/** Lists of node ids, such as replicas and ISRs. */

/** For messages: `1, 2`, or `none`. */
export function listed(ids: readonly number[]): string {
  return ids.join(', ') || 'none'
}

export function without<Id>(ids: readonly Id[], others: readonly Id[]): readonly Id[] {
  return ids.filter((id) => !others.includes(id))
}

export function sameOrder(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && ids.every((id, at) => id === others[at])
}

export function sameMembers(ids: readonly number[], others: readonly number[]): boolean {
  return ids.length === others.length && without(ids, others).length === 0 && without(others, ids).length === 0
}
