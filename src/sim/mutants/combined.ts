/** Several mutants at once. Their names are joined with `+`, and stand wherever the name of one does. */

import type { Mutant } from './mutant.ts'
import { rulesWith } from './mutant.ts'
import { allRules } from './rules.ts'

const AND = '+'

/** The single mutants in a name. The correct broker has none. */
export function mutantNames(name: string | null): readonly string[] {
  return name?.split(AND) ?? []
}

export function joinedNames(names: readonly string[]): string {
  return names.join(AND)
}

/** Returns undefined if `single` does not know one of the names. */
export function combinedMutant(name: string, single: (name: string) => Mutant | undefined): Mutant | undefined {
  const all = mutantNames(name).map(single)
  if (!all.every((each) => each !== undefined)) return undefined
  if (all.length === 1) return all[0]
  const listed = (field: 'story' | 'source' | 'fault', separator: string) =>
    all.map((each) => each[field]).join(separator)
  return {
    name: joinedNames(all.map((each) => each.name)),
    story: listed('story', ' '),
    source: listed('source', '; '),
    fault: listed('fault', '; '),
    invariants: all.flatMap(({ invariants }) => invariants),
    replace: (rules) => all.reduce((planted, each) => rulesWith(each, planted), rules),
  }
}

/** Such as `log.deleteHorizon`. Of two mutants that replace one rule, only the second would be planted. */
export function replacedRules(mutant: Mutant): readonly string[] {
  const differences = (one: unknown, other: unknown, path: readonly string[]): readonly string[] => {
    if (one === other) return []
    if (typeof one !== 'object' || one === null) return [path.join('.')]
    return Object.entries(one).flatMap(([name, rule]) => differences(rule, Object(other)[name], [...path, name]))
  }
  return differences(allRules, rulesWith(mutant), [])
}
