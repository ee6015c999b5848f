/** A claim holds only if the viewer sees it while the scene plays, and one that fails says what the run shows. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../../src/campaign/node-host.ts'
import { describePlayed, unmetClaims } from '../../../../src/lab/claims/claim.ts'
import { matcherOf, mentionOf } from '../../../../src/lab/claims/pattern.ts'
import { SceneRun } from '../../../../src/lab/running/scene-run.ts'
import { addressOfText } from '../../../../src/lab/sharing/address.ts'
import { seedOf } from '../../../../src/lab/sharing/student.ts'

const { lesson, done, student, number } = addressOfText('lesson=log&power=1@4500-5000')!
const run = await new SceneRun(lesson.sceneOf(seedOf(student, number)), done).advanceTo(8000, nodeHost())
const played = { lesson, run, fromMs: 4000, untilMs: 7000, showsMetrics: true }
const messageOf = (claim: string, changes = {}) => unmetClaims([claim], { ...played, ...changes })[0]?.message

test.for([
  'event: Broker 1 has lost * ... is ready',
  '1 event: is ready',
  'no event: Broker 2',
  'first: Lost records = 0',
  'never: Duplicates>0',
  'event: has lost … is ready',
  'last: lost records >= 1',
  'last: * acknowledged, but lost',
  'sometime: acknowledged, but lost',
  'always: Duplicates < 1',
  'never: read again',
  'rises: Lost records',
  'steady: Duplicates',
])('"%s" holds', (claim) => {
  expect(messageOf(claim)).toBeUndefined()
})

test.for([
  ['event: is ready ... has lost', /no later event has "has lost".*s {2}Broker 1 is ready/s],
  ['event: Broker 1 is read', /no event has/],
  ['2 events: is ready', /1 event\(s\) have that/],
  ['no event: has lost', /1 event\(s\) have that/],
  ['last: Lost records = 0', /at 7.000 s, it is [1-9]/],
  ['first: acknowledged, but lost', /at 4.000 s, the labels are:.*Broker 1/s],
  ['always: Lost records = 0', /it is [1-9]/],
  ['never: acknowledged, but lost', /the labels are/],
  ['never: Lost recordz > 0', /metrics are .*"Lost records"/],
  ['never: Lost records>0', /it is [1-9]/],
  ['never: Lost records != 0', /compare a metric with a number/],
  ['never: Lost records ≥ 1', /compare a metric with a number/],
  ['never: Lost records', /compare a metric with a number/],
  ['never: acknowledged ... lost', /only "event:" takes/],
  ['no event: has lost ... is ready', /only "event:" takes/],
  ['sometime: Duplicates > 0', /it is 0$/],
  ['falls: Lost records', /its values are 0, [1-9]/],
  ['steady: Lost records', /its values are 0, [1-9]/],
  ['soon: is ready', /is no claim; begin it with one of "event:"/],
  ['event:', /is no claim/],
] as const)('"%s" fails, and says what the run shows', ([claim, message]) => {
  expect(messageOf(claim)).toMatch(message)
})

test('what happens outside the played interval, or is not on the screen, does not count', () => {
  expect(messageOf('event: has lost', { untilMs: 4400 })).toMatch(/no event has/)
  expect(messageOf('event: has lost', { fromMs: 6900 })).toMatch(/no event has/)
  expect(messageOf('rises: Lost records', { showsMetrics: false })).toMatch(/add show=metrics/)
})

test.for(['no event: loses power', 'steady: Lost records'])('"%s" is refused for a still picture', (claim) => {
  expect(messageOf(claim, { fromMs: 7000 })).toMatch(/no time passes/)
})

test.for([
  ['group at 4', 'consumer group at\u00a04', true],
  ['has  lost 31-47', 'Broker 1 has lost 31–47.', true],
  ['shop -> Broker 1', 'shop → Broker 1 drops', true],
  [`"orders" isn't`, '“orders” isn’t', true],
  ['a.b (c)', 'a.b (c)', true],
  ['a.b', 'axb', false],
  ['5 s', '2.5 s', false],
  ['lag 2', 'lag 2.5', false],
  ['1 behind', 'is -1 behind', false],
] as const)('%j in %j is %s', ([pattern, text, expected]) => {
  expect(matcherOf(pattern)(text)).toBe(expected)
})

test('an offset within a range refutes a claim that it is absent', () => {
  const texts = ['processes 28–30.', 'processes 27–29.', 'processes 30–31.']
  expect(texts.map(mentionOf('processes 29'))).toEqual([true, true, false])
  expect(messageOf('no event: has lost 7')).toMatch(/1 event\(s\) have that/)
})

test('a writer can list what a scene shows', () => {
  expect(describePlayed(played)).toMatch(/events:.*has lost.*metrics:.*Lost records: 0 → [1-9].*labels:.*but lost/s)
})
