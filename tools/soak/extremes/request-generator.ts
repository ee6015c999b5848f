/** Chooses the next request: its API, listener and version, a plausible body, and which of its values are extreme. */

import { handlersOf } from '../../../src/broker/handlers/table.ts'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { adminRequests } from './admin-requests.ts'
import { controllerRequests } from './controller-requests.ts'
import { dataRequests } from './data-requests.ts'
import { type Body, encode } from './encode.ts'
import { ExtremeValues } from './extreme-values.ts'
import { groupRequests } from './group-requests.ts'
import type { Plausible, RequestMaker, Scenario } from './scenario.ts'
import type { ListenerKind } from './test-cluster.ts'
import { transactionRequests } from './transaction-requests.ts'

/** The chance of each value to be extreme, in percent. Requests without any build up the state that the others meet. */
const PERCENTS = [0, 0, 4, 8, 8, 15, 15, 40]
const MAKERS = [...dataRequests, ...groupRequests, ...adminRequests, ...transactionRequests, ...controllerRequests]

interface Choice {
  readonly maker: RequestMaker
  readonly listener: ListenerKind
}

/** Each served API of each listener, as often as its weight says. */
const CHOICES: readonly Choice[] = (['broker', 'controller'] as const).flatMap((listener) =>
  [...handlersOf(listener).values()].flatMap(({ api }) => {
    // An API without a maker gets the defaults of its schema.
    const own = MAKERS.filter((one) => one.api.key === api.key)
    const makers = own.length > 0 ? own : [{ api, weight: 1, make: () => ({ body: {} }) }]
    const isSecondListener = listener === 'controller' && handlersOf('broker').has(api.key)
    return makers.flatMap((maker) => Array<Choice>(isSecondListener ? 1 : maker.weight).fill({ maker, listener }))
  }),
)
const ENCLOSED = CHOICES.filter(
  ({ listener, maker }) => listener === 'controller' && maker.api.key !== apis.envelope.key,
)

export interface GeneratedRequest extends Plausible {
  readonly api: Api
  readonly version: number
  readonly listener: ListenerKind
  readonly to: number
  /** With its length and header. */
  readonly frame: Uint8Array
  readonly hasExtremes: boolean
}

export function generateRequest(scenario: Scenario): GeneratedRequest {
  const { dice, followUp } = scenario
  scenario.followUp = undefined
  scenario.sender = followUp?.member
  const choice = followUp === undefined ? dice.oneOf(CHOICES) : CHOICES.find(({ maker }) => maker.api === followUp.api)!
  return generate(scenario, choice, new ExtremeValues(dice, dice.oneOf(PERCENTS)))
}

function generate(scenario: Scenario, { maker, listener }: Choice, values: ExtremeValues): GeneratedRequest {
  const { dice } = scenario
  const { api } = maker
  const version = api.versions.min + dice.below(api.versions.max - api.versions.min + 1)
  const enclosed = (): Uint8Array => generate(scenario, dice.oneOf(ENCLOSED), values).frame.subarray(4)
  const plausible = maker.make(scenario, { version, listener, values, enclosed })
  const frame = frameOf(api, version, plausible.body, values)
  const to = plausible.to === undefined || dice.onceIn(20) ? scenario.node() : plausible.to
  return { ...plausible, api, version, listener, to, frame, hasExtremes: values.replaced > 0 }
}

export function frameOf(api: Api, version: number, body: Body, values: ExtremeValues): Uint8Array {
  const frame = encode({ schema: api.request, version, body }, values, (writer) => {
    writer.int32(0)
    writer.int16(api.key)
    writer.int16(version)
    writer.int32(Number(values.integer(32, 1)))
    if (values.replacesNext()) writer.int16(-1)
    else writer.string(values.string('extremes'), false)
    if (version >= api.flexibleFrom) writer.unsignedVarint(0)
  })
  new DataView(frame.buffer, frame.byteOffset).setInt32(0, frame.length - 4)
  return frame
}
