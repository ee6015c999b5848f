/** Single incidents, each with settings that it harms and with settings that withstand it. */

import { expect, test } from 'vitest'
import { nodeHost } from '../../../src/campaign/node-host.ts'
import { parsePlan } from '../../../src/sim/parse/parse.ts'
import type { Plan } from '../../../src/sim/plan/plan.ts'
import type { Question } from '../../../src/sim/plan/what-if.ts'
import { simulate } from '../../../src/sim/run/simulate.ts'
import { levels } from '../../../src/what-if/levels.ts'
import type { WhatIfSettings, WhatIfSetup } from '../../../src/what-if/options.ts'
import { planAgain } from '../../../src/what-if/rerun.ts'
import { incidentsAt } from '../../../src/what-if/search/incidents.ts'
import { planAbout } from '../../../src/what-if/search/plan-of.ts'
import { attempt, prolong } from '../../../src/what-if/search/search.ts'
import { storyOfHarm } from '../../../src/what-if/search/story.ts'
import { setupOf } from '../../../src/what-if/setup.ts'

const base = { replicas: 3, controllers: 1 }
const run = (plan: Plan) => simulate(plan, nodeHost(), { record: true })

function planFor(question: Question, id: string, given: WhatIfSetup): Plan {
  const setup = setupOf({ ...base, ...given })
  const incidents = levels.flatMap((level) => incidentsAt(level, setup, setup.controllers[0]!))
  return planAbout(question, setup, incidents.find((incident) => incident.id === id)!)
}

const kafkajs = { client: 'kafkajs' } as const
const librdkafka = { client: 'librdkafka' } as const
const transactional = { producer: { 'transactional.id': 'shop' } }
const committed = { 'isolation.level': 'read_committed' }
const storing = { 'enable.auto.offset.store': false }
const twoInSync = { settings: { 'min.insync.replicas': 2 } }
const unclean = { topicSettings: { 'unclean.leader.election.enable': true } }
const slow = { workMs: 100, consumer: { 'max.poll.interval.ms': 10_000 } }

test.for<[Question, string, WhatIfSetup, WhatIfSetup]>([
  ['lost', 'leader-move', { producer: { acks: 1 } }, {}],
  ['lost', 'partial-cut:leader:followers/lost-disk:leader:brief', {}, { settings: { 'min.insync.replicas': 2 } }],
  ['lost', 'kill:follower/kill:other-replicas', { ...twoInSync, ...unclean }, twoInSync],
  ['lost', 'kill:follower/kill:other-replicas', { replicas: 2, ...unclean }, { replicas: 2 }],
  ['lost', 'lost-message:response', { ...kafkajs, producer: { idempotent: true } }, kafkajs],
  ['lost', 'lost-message:response', { ...kafkajs, producer: { transactionalId: 'shop' } }, transactional],
  ['storedTwice', 'lost-message:response', { ...kafkajs, producer: { idempotent: true } }, {}],
  ['storedTwice', 'client-failure:producer', transactional, { ...transactional, consumer: committed }],
  ['reordered', 'leader-move', librdkafka, { ...librdkafka, producer: { 'max.in.flight': 1 } }],
  ['skipped', 'client-failure:kill-in-record', librdkafka, { ...librdkafka, consumer: storing }],
  [
    'skipped',
    'deployment:slow-record-committed',
    { ...librdkafka, workMs: 45_000 },
    { ...librdkafka, workMs: 45_000, consumer: storing },
  ],
  [
    'skipped',
    'partial-cut:coordinator:followers/lost-disk:coordinator:brief',
    { settings: { 'min.insync.replicas': 2, 'eligible.leader.replicas.version': 0 } },
    { settings: { 'min.insync.replicas': 2 } },
  ],
  ['handledTwice', 'load:backlog', slow, { ...slow, consumer: { ...slow.consumer, 'max.poll.records': 50 } }],
  ['handledTwice', 'deployment:consumer:brief', { ...kafkajs, consumer: { autoCommit: false } }, kafkajs],
  [
    'handledTwice',
    'deployment:slow-record',
    { workMs: 45_000, consumer: { 'max.poll.records': 2 } },
    { workMs: 45_000, consumer: { 'max.poll.records': 1 } },
  ],
  ['writesStop', 'rolling-restart:follower', { settings: { 'min.insync.replicas': 3 } }, {}],
  ['readsStop', 'rolling-restart:leader', { replicas: 1, consumer: { 'group.protocol': 'consumer' } }, {}],
])('%s in %s depends on the settings', async ([question, id, harmed, safe]) => {
  expect((await run(planFor(question, id, harmed))).violations).toMatchObject([{ invariant: question }])
  expect(await run(planFor(question, id, safe))).toMatchObject({ violations: [], effects: { isComplete: true } })
})

test('a deployment kills a consumer whose poll is slow, also if the group waits for only a minute', async () => {
  const plan = planFor('handledTwice', 'deployment:slow-poll', {
    workMs: 80,
    consumer: { 'max.poll.interval.ms': 60_000 },
  })
  expect((await run(plan)).violations).toMatchObject([{ invariant: 'handledTwice' }])
})

test.for<[string, WhatIfSetup, number]>([
  ['deployment:consumer:busy-group', { ...librdkafka, workMs: 150_000 }, 150],
  ['deployment:consumer:busy-group', { workMs: 200 }, 100],
  ['client-failure:kill:busy-group', { workMs: 150_000, consumer: { 'max.poll.records': 1 } }, 190],
  [
    'client-failure:producer:replaced',
    { producer: { ...transactional.producer, 'transaction.timeout.ms': 120_000 }, consumer: committed },
    123,
  ],
])('in %s with %j, reads pause for about %d s', async ([id, given, seconds]) => {
  const { effects } = await run(planFor('readsStop', id, { partitions: 2, ...given }))
  expect(effects!.harms.readsStop).toBeUndefined()
  expect(Math.abs(effects!.pausesMs.readsStop / 1000 - seconds)).toBeLessThan(8)
})

test.for(['java', 'librdkafka', 'kafkajs'] as const)('a kill after a record makes %s repeat it', async (client) => {
  const { effects } = await run(planFor('handledTwice', 'client-failure:kill', { client }))
  expect(Object.keys(effects!.harms)).toEqual(['handledTwice'])
})

test.for(['leader-move', 'load:burst'])(
  'in %s, kafkajs changes the order even with one request in flight',
  async (id) => {
    const plan = planFor('reordered', id, { ...kafkajs, producer: { maxInFlightRequests: 1 } })
    expect((await run(plan)).violations).toMatchObject([{ invariant: 'reordered' }])
  },
)

test('kafkajs gives up after five retries, also with idempotence', async () => {
  const failureWith = async (producer: WhatIfSettings) =>
    (await run(planFor('lost', 'rolling-restart:leader', { ...kafkajs, producer, replicas: 1 }))).effects!.sendFailure
  expect(await failureWith({ idempotent: true })).toBe('LEADER_NOT_AVAILABLE')
  expect(await failureWith({ idempotent: true, 'retry.retries': 12 })).toBeUndefined()
})

test("a stored plan in which samsa's client stood in for kafkajs runs with the model", async () => {
  const { whatIf, ...plan } = planFor('storedTwice', 'lost-message:response', kafkajs)
  const {
    client: _,
    producer,
    consumer: { retries: __, isFedByAllBrokers: ___, ...consumer },
    ...rest
  } = whatIf!
  const stored = {
    ...rest,
    producer: { ...producer, retriesApart: true },
    consumer: { ...consumer, restartsOnTimeout: true },
  }
  expect((await run({ ...plan, whatIf: stored })).hash).toBe((await run({ ...plan, whatIf: whatIf! })).hash)
})

test("after a single replica was replaced, kafkajs skips records, and Java's committed epoch prevents that", async () => {
  const harmsOf = async (setup: WhatIfSetup) => {
    const given = { brokers: 2, replicas: 1, settings: { 'min.insync.replicas': 2 }, ...setup }
    return (await run(planFor('skipped', 'lost-disk:leader', given))).effects!.harms
  }
  expect(await harmsOf({ client: 'kafkajs' })).toHaveProperty('skipped')
  expect(await harmsOf({ consumer: { 'session.timeout.ms': 8000 } })).not.toHaveProperty('skipped')
})

test('kafkajs repeats records if its coordinator is away for longer than its retries', async () => {
  const setup = { client: 'kafkajs', settings: { 'offsets.topic.replication.factor': 1 } } as const
  const plan = planFor('handledTwice', 'rolling-restart:coordinator', setup)
  expect((await run(plan)).violations).toMatchObject([{ invariant: 'handledTwice' }])
})

test('a poll that takes too long is repeated forever', async () => {
  const { effects } = await run(
    planFor('readsStop', 'load:backlog', {
      workMs: 1000,
      consumer: { 'max.poll.interval.ms': 10_000, 'max.poll.records': 15 },
    }),
  )
  expect(effects!.harms.readsStop).toMatchObject({ isEndless: true })
})

test('a consumer that commits by itself stops while the only replica of its offsets is down', async () => {
  const setup = setupOf({
    ...base,
    settings: { 'offsets.topic.replication.factor': 1 },
    consumer: { 'enable.auto.commit': false },
  })
  const restart = incidentsAt('routine', setup, 4).find(({ id }) => id === 'rolling-restart:coordinator')!
  expect(
    (await prolong((await attempt(setup, restart, run))!, ['readsStop'], { setup, run, isMeasured: true })).harms,
  ).toContain('readsStop')
})

test('one commit at the end of an outage does not hide a stop', async () => {
  const setup = setupOf({ ...base, ...transactional, settings: { 'min.insync.replicas': 2 } })
  const cut = incidentsAt('one', setup, 4).find(({ id }) => id === 'partial-cut:leader:followers')!
  const trial = (await attempt(setup, cut, run))!
  expect((await prolong(trial, trial.effects!.suspected, { setup, run, isMeasured: true })).harms).toContain(
    'writesStop',
  )
})

test('a producer with acks=0 finds the new leader, so a move only loses records', async () => {
  const { effects } = await run(planFor('lost', 'leader-move', { producer: { acks: 0 } }))
  expect(Object.keys(effects!.harms)).toEqual(['lost'])
  expect(effects!.pausesMs.readsStop).toBeLessThan(5000)
})

test('the plan of a finding can be saved, told as a story, and made again with other settings', async () => {
  const plan = planFor('lost', 'leader-move', { producer: { acks: 1 } })
  expect(parsePlan(JSON.parse(JSON.stringify(plan)))).toEqual({ plan })
  const { effects, timeline } = await run(plan)
  const story = storyOfHarm(plan, effects, timeline).map(({ what }) => what)
  expect(story.join('\n')).toMatch(/acknowledgement of record.*node 2 is elected.*truncates orders-0 [^\n]*$/s)
  expect(story.join('\n')).not.toMatch(/blocked|late/)
  expect((await run(await planAgain(plan, base, run))).violations).toEqual([])
  await expect(planAgain(plan, { brokers: 1 }, run)).rejects.toThrow('the incident leader-move cannot happen')
})

test.for(['kill:coordinator', 'rack-outage:1:power'])('a stored plan of %s without an id is made again', async (id) => {
  const given = { ...base, racks: 2 }
  const { whatIf, ...plan } = planFor('lost', id, given)
  const { id: _, ...origin } = whatIf!.origin!
  const incident = origin.incident.replace(/ \(with .*\)/, '')
  const again = await planAgain({ ...plan, whatIf: { ...whatIf!, origin: { ...origin, incident } } }, given, run)
  expect(again.whatIf!.origin!.id).toBe(id)
})

test('a story gives the roles of the nodes that a fault strikes', async () => {
  const plan = planFor('writesStop', 'rack-outage:1:power', { racks: 2 })
  const { effects, timeline } = await run(plan)
  expect(storyOfHarm(plan, effects, timeline).map(({ what }) => what)).toContain(
    'the power of nodes 1 (leader), 3 (follower and coordinator), 4 (controller) fails',
  )
})
