import { describe, expect, test } from 'vitest'
import { invariants } from '../../../../src/sim/invariants/table.ts'
import { rulesWith } from '../../../../src/sim/mutants/mutant.ts'
import { allRules } from '../../../../src/sim/mutants/rules.ts'
import { mutantNamed, mutants } from '../../../../src/sim/mutants/table.ts'
import { checkpointsFollowRecords } from '../../../../src/sim/programs/mirror/checkpoints-follow-records.ts'
import { mirrorFencesPredecessors } from '../../../../src/sim/programs/mirror/fences-predecessors.ts'
import * as mirror from '../../../../src/sim/programs/mirror/invariants.ts'
import { checkpointsFollowOutput } from '../../../../src/sim/programs/processors/checkpoints-follow-output.ts'
import { processorFencesPredecessors } from '../../../../src/sim/programs/processors/fences-predecessors.ts'
import {
  OUTPUT_AT_LEAST_ONCE,
  OUTPUT_FOLLOWS,
  OUTPUT_IS_NEWEST,
  OUTPUT_ONCE,
  TABLE_IS_FOLD,
} from '../../../../src/sim/programs/processors/invariants.ts'
import { outputCommitsWithCheckpoint } from '../../../../src/sim/programs/processors/output-commits-with-checkpoint.ts'
import {
  CONSECUTIVE_VERSIONS,
  ONE_SCHEMA_PER_ID,
  ONLY_COMPATIBLE,
  REGISTRATIONS_STAY,
} from '../../../../src/sim/programs/registry/invariants.ts'
import { writersAreFenced } from '../../../../src/sim/programs/registry/writers-are-fenced.ts'
import { SERVICES_DO_NOT_THROW } from '../../../../src/sim/programs/running-programs.ts'
import { anomalies } from '../../../../src/workloads/checker/anomalies.ts'
import { oracleAnomalies } from '../../../../src/workloads/oracles/oracle-anomalies.ts'

/** Each rule by its path in the book. */
function rulesIn(book: object, path = ''): ReadonlyMap<string, unknown> {
  const rules = new Map<string, unknown>()
  for (const [name, rule] of Object.entries(book)) {
    const isRoom = typeof rule === 'object' && rule !== null && !Array.isArray(rule)
    if (isRoom) for (const [inner, value] of rulesIn(rule, `${path}${name}.`)) rules.set(inner, value)
    else rules.set(path + name, rule)
  }
  return rules
}

describe('mutants', () => {
  test('are found by their unique names, and an unknown name finds none', () => {
    for (const mutant of mutants) expect(mutantNamed(mutant.name)).toBe(mutant)
    expect(mutantNamed('correct')).toBeUndefined()
    expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length)
  })

  /** Bugs that either of two rules prevents. */
  const guardedTwice = ['kip-497-refusal-overtakes-its-request', 'samsa-search-skips-a-merged-segment']

  test.each(mutants)('$name replaces only its own rule and leaves the correct rules alone', (mutant) => {
    const before = rulesIn(allRules)
    const replaced = rulesIn(rulesWith(mutant))
    expect([...replaced.keys()]).toEqual([...before.keys()])
    expect([...before].filter(([path, rule]) => replaced.get(path) !== rule)).toHaveLength(
      guardedTwice.includes(mutant.name) ? 2 : 1,
    )
    expect(rulesIn(allRules)).toEqual(before)
  })

  test.each(mutants)('$name has a story and names invariants that exist', (mutant) => {
    expect(mutant.name).toMatch(/^[a-z0-9]+(-[a-z0-9]+)+$/)
    expect(mutant.story).toMatch(/^[A-Z].*\.$/)
    expect([mutant.source, mutant.fault].every((text) => text.length > 5)).toBe(true)
    const watched = invariants.map(({ name }) => name)
    watched.push(
      ...[SERVICES_DO_NOT_THROW, TABLE_IS_FOLD, OUTPUT_AT_LEAST_ONCE, OUTPUT_ONCE, OUTPUT_FOLLOWS, OUTPUT_IS_NEWEST],
      ...[CONSECUTIVE_VERSIONS, ONE_SCHEMA_PER_ID, ONLY_COMPATIBLE, REGISTRATIONS_STAY],
      'L2 everything is answered',
      'assertions of the broker hold',
      'the broker does not throw',
      ...[
        mirror.IN_ORDER,
        mirror.ENDS_IN_ORDER,
        mirrorFencesPredecessors.name,
        processorFencesPredecessors.name,
        mirror.CATCHES_UP,
        mirror.NEVER_SKIPS,
        checkpointsFollowRecords.name,
        checkpointsFollowOutput.name,
        outputCommitsWithCheckpoint.name,
        writersAreFenced.name,
      ],
      ...Object.keys({ ...anomalies, ...oracleAnomalies }),
    )
    expect(mutant.invariants.length).toBeGreaterThan(0)
    expect(mutant.invariants.filter((name) => !watched.includes(name))).toEqual([])
  })
})
