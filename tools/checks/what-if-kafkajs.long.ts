/**
 * Checks that the model of kafkajs in `samsa what-if` suffers the same harms as the real library.
 *
 * Each case is a drawn setup with one incident, which is random or one of the search's own. Both clients run it on the same
 * simulated cluster. They draw their pauses and brokers differently, so a harm may need luck. If only one of them has it, the
 * other gets further seeds. The case fails if it never has that harm, unless the first has it only rarely.
 */

import { nodeHost } from '../../src/campaign/node-host.ts'
import type { Plan } from '../../src/sim/plan/plan.ts'
import type { Program } from '../../src/sim/programs/program.ts'
import { simulate } from '../../src/sim/run/simulate.ts'
import { chooserOf } from '../../src/sim/swarm/draft.ts'
import { incidentsAt } from '../../src/what-if/search/incidents.ts'
import { planAbout } from '../../src/what-if/search/plan-of.ts'
import { setupOf } from '../../src/what-if/setup.ts'
import { count, endWhenInterrupted, print, program, seed } from '../runner/program.ts'
import { drawnIncident } from './what-if/drawn-incident.ts'
import { drawnSetup } from './what-if/drawn-setup.ts'
import { withRealKafkajs } from './what-if/real-kafkajs.ts'

const options = program('what-if-kafkajs', 'Compares the model of kafkajs in samsa what-if with the real library.')
  .option('--from <seed>', 'the seed of the first case', seed, 1)
  .option('--cases <count>', 'how many incidents', count, 300)
  .option('--seeds <count>', 'how many seeds a client gets to show a harm of the other', count, 20)
  .option('--timelines', 'print the first run of both clients')
  .parse()
  .opts<{ from: number; cases: number; seeds: number; timelines?: boolean }>()
endWhenInterrupted()

/** A harm of a smaller share of the seeds can be missing from all seeds of the other client by chance. */
const RARE = 0.2

const host = nodeHost()
const clients = { model: [], kafkajs: [withRealKafkajs] } as const satisfies Record<string, readonly Program[]>
type Client = keyof typeof clients
const totals = { same: 0, byChance: 0, different: 0, harmed: 0 }

function planOfCase(caseSeed: number): Plan {
  const choose = chooserOf(caseSeed)
  const slow = choose.oneIn('isSlow', 10) && { workMs: choose.pick('workMs', [12_000, 45_000]) }
  const alone = choose.oneIn('isAlone', 10) && { brokers: 1, replicas: 1, controllers: 1, settings: {} }
  const { racks, ...drawn } = drawnSetup(choose.within('setup'), 'kafkajs')
  const setup = setupOf({ ...drawn, ...slow, ...(alone || (racks && { racks })) })
  const level = choose.pick('level', ['routine', 'one', 'one', 'two'] as const)
  const own = (['healthy', level] as const).flatMap((each) => incidentsAt(each, setup, setup.controllers[0]!))
  const incident = choose.oneIn('isOwn', 2) ? choose.pick('own', own) : drawnIncident(choose.within('incident'), setup)
  const { whatIf, ...plan } = planAbout('lost', setup, incident)
  // The simulated partitions have one leader, so the real consumer always has an idle fetch loop for each other broker.
  return { ...plan, whatIf: { ...whatIf!, consumer: { ...whatIf!.consumer, isFedByAllBrokers: false } } }
}

/** Besides the harms: whether a send has failed, and whether the run could not be judged. */
async function harmsOf(client: Client, plan: Plan, record = false): Promise<ReadonlySet<string>> {
  const { effects, violations, timeline } = await simulate(plan, host, { programs: clients[client], record })
  if (record) print([client, ...timeline.map(({ atUs, who, what }) => `${atUs / 1e6} ${who} ${what}`)].join('\n'))
  if (effects === undefined) throw new Error(`${client}: ${violations[0]?.message ?? 'the run did not end'}`)
  const { harms, sendFailure, isComplete } = effects
  return new Set([...Object.keys(harms), ...(sendFailure ? ['sendsFail'] : []), ...(isComplete ? [] : ['undecided'])])
}

/** Describes those harms of `other` that the client has with none of the further seeds, if they are not rare. */
async function lacking(
  client: Client,
  other: Client,
  plan: Plan,
  harms: ReadonlySet<string>,
): Promise<readonly string[]> {
  const plans = Array.from({ length: options.seeds - 1 }, (_, at) => ({ ...plan, seed: plan.seed + at + 1 }))
  let missing = harms
  for (const each of plans) if (missing.size > 0) missing = missing.difference(await harmsOf(client, each))
  const seen = [...missing]
  for (const each of plans) if (missing.size > 0) seen.push(...missing.intersection(await harmsOf(other, each)))
  return [...Map.groupBy(seen, (harm) => harm)]
    .filter(([, { length }]) => length > RARE * options.seeds)
    .map(
      ([harm, { length }]) =>
        `${client} never has ${harm}, and ${other} has it with ${length} of ${options.seeds} seeds`,
    )
}

async function check(caseSeed: number): Promise<void> {
  const plan = planOfCase(caseSeed)
  const model = await harmsOf('model', plan, options.timelines)
  const real = await harmsOf('kafkajs', plan, options.timelines)
  if (real.size > 0) totals.harmed++
  if (model.symmetricDifference(real).size === 0) return void totals.same++
  const problems = [
    ...(await lacking('model', 'kafkajs', plan, real.difference(model))),
    ...(await lacking('kafkajs', 'model', plan, model.difference(real))),
  ]
  totals[problems.length === 0 ? 'byChance' : 'different']++
  const seen = `case ${caseSeed}: the model has [${[...model]}], and kafkajs has [${[...real]}]`
  if (problems.length === 0) return print(`${seen}; that is chance`)
  print(
    `${seen}\n  DIFFERENT: ${problems.join('; ')}\n  ${plan.story}\n  ${JSON.stringify(plan.whatIf!.origin!.setup)}`,
  )
}

for (let each = options.from; each < options.from + options.cases; each++) await check(each)
print(
  `Of ${options.cases} incidents, ${totals.harmed} harmed kafkajs. The harms were the same in ${totals.same}, differed by chance in ${totals.byChance}, and with all seeds in ${totals.different}.`,
)
process.exitCode = totals.different === 0 ? 0 : 1
