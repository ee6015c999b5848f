/** The stages of the course tell right answers from wrong ones. */

import { afterAll, describe, expect, test } from 'vitest'
import { assignments } from '../../src/course/assignments/table.ts'
import { Checker } from '../../src/course/checker/checker.ts'
import { randomStage } from '../../src/course/engine/assignment.ts'
import { lessonNamed } from '../../src/lab/lessons/table.ts'
import { amount } from '../support/amount.ts'
import { edges, oddities } from '../support/course/edges.ts'
import { fromHandouts } from '../support/course/from-handouts.ts'
import { storedOffsets } from '../support/course/stored-offsets.ts'
import { answers } from '../support/course/table.ts'
import { read } from '../support/source-tree.ts'

const checker = new Checker('en')
afterAll(() => checker.close())

/** A figure that cannot be drawn would replace the problem with its exception. */
async function problemOf(assignment: string, stage: string, text: string): Promise<string | undefined> {
  const source = { file: `${assignment}.ts`, text }
  return (await checker.run({ assignment, stage, source, seeds: [1, 2, 3], wantsPage: true })).problem
}

test('a message that a solution sends itself is not taken for the verdict', async () => {
  const text = `globalThis.process.getBuiltinModule('node:worker_threads').parentPort.postMessage({})\n${read('course/log.ts').text}`
  expect(await problemOf('log', 'search', text)).toMatch(/^(?!log\.ts)/)
})

/** Mistakes that `npm test` tries besides the first ones. A sweep finds each. */
const SAMPLED = ['stops at offset 2³¹', 'is 5 ms late', 'compares epochs as texts', 'votes again for a later epoch']

function changed(text: string, part: string, by: string): string {
  expect(text).toContain(part)
  return text.replace(part, by)
}

describe.each(assignments)('$name', ({ name, stages, contracts }) => {
  const sets = [answers[name]!, fromHandouts[name] ?? []].flat()
  const [first] = answers[name]!.right
  const odd = Object.values(oddities[name] ?? {}).map(([part, by]) => changed(first, part, by))
  const right = [...sets.flatMap((set) => set.right), ...odd]
  const ids = stages.map(({ id }) => id)
  // The random stage and those of `consumer` take seconds, and the others a fraction of one.
  const sampledIds = name === 'consumer' ? ids.slice(0, 1) : ids.filter((id) => id !== randomStage.id)
  const mistakes = [...sets, { right: [first] as const, wrong: edges[name] ?? {} }].flatMap((set) =>
    Object.entries(set.wrong).map(
      ([what, [stage, part, by, says]]) => [what, stage, changed(set.right[0], part, by), says] as const,
    ),
  )

  test.for(['md', 'ko.md'])(
    'the handout (%s) has its functions, stages and points, and lessons that exist',
    (ending) => {
      const { text } = read(`course/handouts/${name}.${ending}`)
      for (const each of Object.keys(contracts)) expect(text).toContain(`## \`${each}(`)
      const rows = [...text.matchAll(/^\| `(\w+)` +\| (\d) /gm)].map(([, id, points]) => ({
        id,
        points: Number(points),
      }))
      expect(stages).toMatchObject(rows)
      expect(text.match(/^## .*/gm)!.at(-1)).toMatch(/^## (In Kafka|Kafka에서는)$/)
      expect(rows.reduce((sum, { points }) => sum + points, 0)).toBe(10)
      for (const id of text.match(/(?<=#lesson=)[\w-]+/g)!) expect(lessonNamed(id), id).toBeDefined()
    },
  )

  test.for(amount(ids, sampledIds))('right answers pass %s', async (stage) => {
    for (const text of amount(right, right.slice(0, 1))) expect(await problemOf(name, stage, text)).toBeUndefined()
  })

  test.for(
    amount(
      mistakes,
      mistakes.filter(([what], index) => index === 0 || SAMPLED.includes(what)),
    ),
  )('an answer that %s fails', async ([, stage, text, says]) => {
    expect(await problemOf(name, stage, text)).toMatch(says)
  })

  test.for(amount(ids, []))('the starter fails %s', async (stage) => {
    // A message that begins with the file is about a broken file, not about a consequence.
    expect(await problemOf(name, stage, read(`course/${name}.ts`).text)).toMatch(/^(?!\w+\.ts)/)
  })
})

describe('the optional stage of consumer', () => {
  const { right, wrong } = storedOffsets

  test.for(amount([...right.keys()], []))('right answer %i passes', async (index) => {
    expect(await problemOf('consumer', 'offsets', right[index]!)).toBeUndefined()
  })

  test.for(amount(Object.entries(wrong), Object.entries(wrong).slice(0, 1)))(
    'an answer that %s fails',
    async ([, [stage, part, by, says]]) => {
      expect(await problemOf('consumer', stage, changed(right[0], part, by))).toMatch(says)
    },
  )
})

test.for(
  amount(
    [
      ['trusts every marker', 'open'],
      ['ignores the list, and looks for an abort marker', 'aborted'],
    ] as const,
    [],
  ),
)('an answer to transactions that %s keeps the points of the easier stage %s', async ([what, stage]) => {
  const { right, wrong } = answers['transactions']!
  const [, part, by] = wrong[what]!
  expect(await problemOf('transactions', stage, changed(right[0], part, by))).toBeUndefined()
})
