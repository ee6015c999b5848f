/** The share groups of the workload *job queue*. An actor's name begins with that of its group: `billers-2`. */

const fromTheStart: Readonly<Record<string, string>> = { 'share.auto.offset.reset': 'earliest' }

/** The settings of each group. */
export const shareGroups: ReadonlyMap<string, Readonly<Record<string, string>>> = new Map([
  ['builders', fromTheStart],
  ['billers', { ...fromTheStart, 'share.isolation.level': 'read_committed' }],
  ['watchers', { 'share.auto.offset.reset': 'latest' }],
])

export function groupOf(actor: string): string {
  return actor.split('-')[0]!
}
