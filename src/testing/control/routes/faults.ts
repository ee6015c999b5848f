/** The routes of faults. Their schemas are made from the catalogue, in its spelling and in that with `fault` (`faults/spellings.ts`). */

import { brokersNamedBy, checkedFault, checkMode, kindNamed } from '../../../cluster/faults/check-fault.ts'
import type { GivenClusterFault } from '../../../cluster/faults/trouble.ts'
import { catalogue, fieldsIn, kindsIn } from '../../../faults/catalogue.ts'
import { checkOf, type Field, type Ranges } from '../../../faults/field.ts'
import { aliases, nameOf } from '../../../faults/spellings.ts'
import { listOf, object, oneOf, problemOf } from '../../../world/checks.ts'
import { checking, Refusal } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { described, int32, type Schema, titled } from '../schema.ts'
import type { Session } from '../session.ts'
import { checkAdvance } from './cluster.ts'
import { api, apiOrAll, brokerId, count, countsByApi, error } from './fields.ts'
import { checkTopic } from './topics.ts'

const ranges: Ranges = { api, 'api-or-all': apiOrAll, error, node: brokerId, duration: int32(0) }

const byKind = titled('CatalogueFault', spellingOf('kind', kindsIn('cluster')))
const byFault = titled('Fault', spellingOf('fault', [...kindsIn('cluster'), ...aliases.keys()]))

const fault: Schema<GivenClusterFault> = {
  title: 'AnyFault',
  description:
    'A fault with `kind`, as in the catalogue, or in the other spelling with `fault`. It is listed as it was given.',
  type: 'object',
  oneOf: [byKind, byFault],
  rule: (given: GivenClusterFault, at) => {
    checking(() => checkMode('cluster', kindNamed(nameOf(given))))
    return problemOf('kind' in given ? byKind : byFault, given, at)
  },
}

export const faultRoutes: readonly Route[] = [
  route('POST /v1/faults', { id: 'strike', summary: 'Injects a fault of the catalogue.', body: fault }, strike),
  route(
    'GET /v1/faults',
    { id: 'injected', summary: 'Lists the faults that have taken effect.', result: listOf(fault) },
    ({ injected }) => injected,
  ),
  route(
    'GET /v1/faults/counts',
    {
      id: 'counts',
      summary: 'Counts the requests that each fault of requests has matched and affected.',
      result: listOf(
        titled('FaultCount', object({ fault, matched: count, affected: count, affectedByApi: countsByApi })),
      ),
    },
    ({ counts }) => counts,
  ),
  route(
    'DELETE /v1/faults',
    { id: 'end', summary: 'Ends all faults now, and waits until every broker runs and every partition has a leader.' },
    (session) => session.endFaults(),
  ),
]

async function strike(session: Session, given: GivenClusterFault): Promise<void> {
  const checked = checking(() => checkedFault('cluster', given))
  const [broker] = brokersNamedBy(checked).map((id) => session.broker(id, 400))
  if (checked.kind === 'pause' && !broker!.isRunning) {
    throw new Refusal(409, `broker ${checked.broker} cannot be paused because it is not running; start it first`)
  }
  if (checked.kind === 'time-passes') checkAdvance(session.cluster, checked.minutes * 60_000)
  if ('topic' in checked) await checkTopic(session.cluster, checked.topic)
  await session.strike(given)
  // A test must not pass for a failover that never happened.
  if (catalogue[checked.kind].targets.includes('leader') && !session.injected.includes(given)) {
    throw new Refusal(
      409,
      `the fault ${nameOf(given)} did nothing, because it found no such partition with several replicas`,
    )
  }
}

/** `by` is the field that has the name. */
function spellingOf(by: 'kind' | 'fault', names: readonly string[]): Schema {
  return { type: 'object', oneOf: names.map((name) => variantOf(by, name)), discriminator: { propertyName: by } }
}

function variantOf(by: 'kind' | 'fault', name: string): Schema {
  const kind = kindNamed(name)
  const implied = aliases.get(name) ?? {}
  const fields = Object.entries(fieldsIn('cluster', kind)).filter(
    ([field, { simulatedOnly }]) => !(field in implied) && !simulatedOnly?.includes(true),
  )
  const spelt = (field: string): string =>
    by === 'fault' && kind === 'late-message' && field === 'byMs' ? 'delayMs' : field
  const schemas = Object.fromEntries(fields.map(([field, declared]) => [spelt(field), schemaOf(declared)]))
  const words = by === 'kind' ? `catalogue-${name}` : `${name}-fault`
  const title = words.replace(/(?:^|-)(.)/g, (_, letter: string) => letter.toUpperCase())
  return titled(title, described(object({ [by]: oneOf(name), ...schemas }), catalogue[kind].summary))
}

function schemaOf(field: Field): Schema {
  const values = field.enum?.filter((value) => !field.simulatedOnly?.includes(value as string))
  return {
    ...checkOf(field, ranges),
    ...(values && { enum: values }),
    ...(values?.length === 0 && { expected: 'absent' }),
  }
}
