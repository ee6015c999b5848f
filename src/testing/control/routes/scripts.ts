/** The routes of scripted responses and slowdowns. JSON has no infinity, so −1 stands for it. */

import { bytesPerSecond, rate, seed } from '../../../faults/field.ts'
import { object, oneOf, trueOrFalse } from '../../../world/checks.ts'
import { Refusal } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { described, int32, shortText, titled } from '../schema.ts'
import type { Session } from '../session.ts'
import { apiOrAll, brokerId, count, countOrNone, countsByApi, error, partition, topic, withinMs } from './fields.ts'

const ALL = -1

const common = {
  delayMs: int32(0),
  jitterMs: described(int32(0), 'Each delay is drawn evenly from delayMs ± this, and is at least 0.'),
  times: described(
    int32(ALL),
    'How many requests are affected; -1 means all. The default is 1 for an answer without rate and forMs, and otherwise all.',
  ),
  rate: described(rate, 'The probability with which a matching request is affected.'),
  seed: described(seed, 'Decides the draws for rate and jitterMs. The default is 0.'),
  forMs: described(int32(1), 'The script ends after this time.'),
  broker: brokerId,
  topic,
  partition: described(partition, 'It needs topic. An error fails only this partition.'),
  group: shortText,
  transactionalId: shortText,
  clientId: shortText,
}

const answer = object(
  { api: apiOrAll },
  {
    error,
    closeConnection: trueOrFalse,
    resetConnection: trueOrFalse,
    hold: described(
      trueOrFalse,
      'Holds the request, or with carriedOut its response, until the script is deleted. It is dropped if its connection closes.',
    ),
    carriedOut: described(
      trueOrFalse,
      'Whether the broker executes the request before the error, the close or the hold.',
    ),
    ...common,
  },
)

const slowdown = object(
  { api: apiOrAll },
  {
    bytesPerSecond: described(bytesPerSecond, 'The limit in each direction. All affected connections share it.'),
    direction: described(oneOf('requests', 'responses', 'both'), 'What bytesPerSecond limits. The default is both.'),
    ...common,
  },
)

const path = { id: count }
const result = titled(
  'Script',
  object({ id: count, answered: count, remaining: countOrNone, matched: count, answeredByApi: countsByApi }),
)

export const scriptRoutes: readonly Route[] = [
  route(
    'POST /v1/scripts',
    {
      id: 'respond',
      summary: 'Scripts the responses to the next matching requests.',
      body: titled('Answer', answer),
      result,
    },
    (session, { api, ...given }) =>
      stateOf(
        session,
        session.addScript((cluster) => cluster.respond(api, withTimes(given))),
      ),
  ),
  route(
    'POST /v1/slowdowns',
    {
      id: 'slow',
      summary: 'Adds latency or limits the bandwidth. The result is a script.',
      body: titled('Slowdown', slowdown),
      result,
    },
    (session, { api, ...given }) =>
      stateOf(
        session,
        session.addScript((cluster) => cluster.slow(api, withTimes(given))),
      ),
  ),
  route(
    'GET /v1/scripts/{id}',
    { id: 'script', summary: 'Counts the requests that a script has affected.', path, result },
    (session, { id }) => stateOf(session, id),
  ),
  route(
    'DELETE /v1/scripts/{id}',
    { id: 'cancel', summary: 'Ends a script, and releases what it holds.', path },
    (session, { id }) => session.deleteScript(id),
  ),
  route(
    'POST /v1/scripts/{id}/wait',
    {
      id: 'waitUntilFired',
      summary: 'Waits until a script has fired. With `hold` and `carriedOut`, the request has been executed by then.',
      path,
      body: object({}, { times: int32(1), withinMs }),
      result,
    },
    async (session, { id, ...options }) => {
      await session.script(id).waitUntilFired(options)
      return stateOf(session, id)
    },
  ),
]

function withTimes<T extends { readonly times?: number }>(given: T): T {
  if (given.times === 0) throw new Refusal(400, 'times must be at least 1, or -1 for all requests')
  return given.times === ALL ? { ...given, times: Infinity } : given
}

function stateOf(session: Session, id: number) {
  const { answered, remaining, matched, answeredByApi } = session.script(id)
  return { id, answered, remaining: remaining === Infinity ? ALL : remaining, matched, answeredByApi }
}
