import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from 'vitest'
import { realSimulator } from '../../../../src/campaign/real-simulator.ts'
import { chaosJson } from '../../../../src/campaign/report/chaos-json.ts'
import { givenLines } from '../../../../src/campaign/report/given-choices.ts'
import { givenChoicesIn } from '../../../../src/cli/campaign/given-options.ts'
import { type PlanOptions, seedOptions, topologyOf } from '../../../../src/cli/campaign/plan-options.ts'
import { parsePlan } from '../../../../src/sim/parse/parse.ts'
import { nodesIn, settingsOf } from '../../../../src/sim/plan/topology.ts'
import { families } from '../../../../src/sim/shrink/families.ts'
import { faultGroups } from '../../../../src/sim/swarm/given/chosen-faults.ts'
import { leftOutBy } from '../../../../src/sim/swarm/given/left-out.ts'
import { junitOf } from '../../../support/campaign/ci-outputs.ts'
import { chaosReport } from '../../../support/sim/made-up-report.ts'

const folder = mkdtempSync(join(tmpdir(), 'samsa-given-'))
afterAll(() => rmSync(folder, { recursive: true }))

const config = join(folder, 'server.properties')
writeFileSync(
  config,
  `node.id=11
listeners=SASL_SSL://:9092
log.dirs=/data/a,/data/b
num.io.threads=16
config.providers=file
config.providers.file.class=org.apache.kafka.common.config.provider.FileConfigProvider
ssl.truststore.password=\${file:/nowhere/secrets.properties:trust}
ssl.keystore.password=tr0ub4dor
tr0ub4dor.continued
acme.token=tr0ub4dor
authorizer.class.name=com.acme.Authorizer
default.replication.factor=3
min.insync.replicas=2
log.retention.hours=72
broker.session.timeout.ms=18000
auto.create.topics.enable=FALSE
group.min.session.timeout.ms=6000
`,
)

const applied = {
  'auto.create.topics.enable': 'false',
  'broker.session.timeout.ms': '18000',
  'default.replication.factor': '3',
  'log.retention.ms': '259200000',
  'min.insync.replicas': '2',
}

function plansOf(options: PlanOptions, count = 21) {
  const choice = topologyOf(options)
  return Array.from({ length: count }, (_, index) => realSimulator().plan(101 + index, null, choice))
}

describe('a production file', () => {
  test('gives its settings to every node of every plan, on enough brokers', () => {
    for (const plan of plansOf({ config })) {
      expect(parsePlan(plan)).not.toHaveProperty('problem')
      for (const node of plan.nodes) expect(settingsOf(plan, node)).toMatchObject(applied)
      expect([0, 3, 4, 5]).toContain(nodesIn(plan, 'broker').length)
      expect(plan.settings).not.toHaveProperty(['broker.heartbeat.interval.ms'])
      expect(plan.eventsMax).toBeUndefined()
    }
  })

  test('is reported with each setting that is not applied, and without a password', () => {
    const given = givenChoicesIn({ config })
    expect(givenLines({ given }).slice(1)).toEqual([
      'Not applied, because each plan has its own nodes and listeners: node.id, listeners.',
      'Not applied, because the disks are simulated: log.dirs.',
      expect.stringMatching(/: num\.io\.threads\.$/),
      expect.stringMatching(/security: config\.providers, .*ssl\.keystore\.password, authorizer\.class\.name\.$/),
      'Not applied, because Kafka has no such setting: (server.properties, line 9), (server.properties, line 10).',
      expect.stringMatching(/a few seconds: group\.min\.session\.timeout\.ms=6000\.$/),
    ])
    expect(JSON.stringify([given, plansOf({ config }, 1)])).not.toContain('tr0ub4dor')
  })

  test('is not needed to replay a seed', () => {
    const sets = Object.entries(applied).map(([name, value]) => ` --set ${name}=${value}`)
    const options = seedOptions(topologyOf({ config, brokers: 3, faults: 'network' }))
    expect(options.replaceAll(/['"]/g, '')).toBe(` --brokers 3${sets.join('')} --faults network`)
    expect(plansOf({ set: applied }, 3)).toEqual(plansOf({ config }, 3))
  })

  test('is overridden by --set, also under another name of the setting', () => {
    const { settings } = givenChoicesIn({ config, set: { 'log.retention.minutes': '120' } })!
    expect(settings).toEqual({ ...applied, 'log.retention.ms': '7200000' })
  })

  test('keeps its settings while a plan is shrunk', () => {
    const [plan] = plansOf({ config }, 1)
    const removable = families.flatMap(({ keys }) => keys(plan!))
    expect(removable.filter((key) => key in applied)).toEqual([])
    expect(removable).toContain('log.message.timestamp.after.max.ms')
  })
})

test('timeouts of hours give valid plans', () => {
  const set = { 'broker.session.timeout.ms': '2000000000', 'replica.lag.time.max.ms': '7200000' }
  for (const plan of plansOf({ set })) expect(parsePlan(plan)).toMatchObject({ plan: { settings: set } })
})

test('settings that are all left unapplied change no plan', () => {
  expect(plansOf({ set: { 'log.dirs': '/data' } }, 3)).toEqual(plansOf({}, 3))
})

test.for<[PlanOptions, RegExp]>([
  [{ set: { 'min.insync.replica': '2' } }, /did you mean min\.insync\.replicas\?/],
  [{ set: { 'min.insync.replicas': 'two' } }, /takes an integer/],
  [{ set: { 'default.replication.factor': '3' }, brokers: 2 }, /give --brokers 3 or more/],
  [{ config: join(folder, 'missing.properties') }, /missing\.properties/],
  [{ faults: 'netwrk' }, /did you mean network\?/],
  [{ faults: 'wiped-disk' }, /no seed draws it/],
])('%j is refused', ([options, message]) => {
  expect(() => topologyOf(options)).toThrow(message)
})

test.for([...faultGroups.keys(), 'clock-jump'])('--faults %s gives valid plans with only such faults', (faults) => {
  const kinds: readonly string[] = faultGroups.get(faults) ?? [faults]
  const plans = plansOf({ faults }, 12)
  for (const plan of plans) {
    expect(parsePlan(plan)).not.toHaveProperty('problem')
    expect(plan.faults.filter(({ strike }) => !kinds.includes(strike.kind))).toEqual([])
    for (const { how } of plan.leftBroken ?? []) expect(kinds).toContain(how === 'down' ? 'process-kill' : how)
  }
  expect(plans.filter((plan) => plan.faults.length > 0).length > 6).toBe(faults !== 'none')
})

test.for<[Record<string, string>, string[]]>([
  [applied, []],
  [{ 'unclean.leader.election.enable': 'true' }, ['unclean-elections']],
  [{ 'broker.session.timeout.ms': '600000' }, ['progress']],
  [{ 'broker.heartbeat.interval.ms': '5000' }, ['progress']],
  [{ 'log.retention.check.interval.ms': '1' }, ['progress']],
  [{ 'replica.fetch.min.bytes': '1024' }, ['progress']],
])('%j leaves %j unjudged', ([settings, allowances]) => {
  expect(leftOutBy(settings).map(({ allowance }) => allowance)).toEqual(allowances)
})

test('JSON and JUnit name what is left out, and count no check of progress as passed', () => {
  const given = givenChoicesIn({ set: { 'broker.session.timeout.ms': '600000' }, faults: 'disk' })
  const report = chaosReport({ given })
  expect(chaosJson(report)).toMatchObject({
    given: { faults: ['disk'], leftOut: [{ because: ['broker.session.timeout.ms=600000'] }] },
    checked: { 'L2 everything is answered': 0 },
  })
  expect(junitOf(report)).toMatch(/"the cluster recovers, and all work finishes in time"[^>]*><skipped /)
})
