/** The routes of scripted responses. JSON has no infinity, so −1 stands for it. */

import { object, trueOrFalse } from '../../../world/checks.ts'
import { Refusal } from '../refusal.ts'
import { type Route, route } from '../route.ts'
import { described, int32, shortText, titled } from '../schema.ts'
import type { Session } from '../session.ts'
import { api, brokerId, count, countOrNone, error, partition, topic, withinMs } from './fields.ts'

const ALL = -1

const answer = object(
  { api },
  {
    error,
    closeConnection: trueOrFalse,
    delayMs: int32(0),
    hold: described(
      trueOrFalse,
      'Holds the request, or with carriedOut its response, until the script is deleted. It is dropped if its connection closes.',
    ),
    carriedOut: described(
      trueOrFalse,
      'Whether the broker executes the request before the error, the close or the hold.',
    ),
    times: { ...described(int32(ALL), 'How many requests are affected; -1 means all.'), default: 1 },
    broker: brokerId,
    topic,
    partition: described(partition, 'It needs topic. An error fails only this partition.'),
    group: shortText,
    transactionalId: shortText,
    clientId: shortText,
  },
)

const path = { id: count }
const result = titled('Script', object({ id: count, answered: count, remaining: countOrNone }))

export const scriptRoutes: readonly Route[] = [
  route(
    'POST /v1/scripts',
    {
      id: 'respond',
      summary: 'Scripts the responses to the next matching requests.',
      body: titled('Answer', answer),
      result,
    },
    (session, { api, ...given }) => {
      if (given.times === 0) throw new Refusal(400, 'times must be at least 1, or -1 for all requests')
      return stateOf(session, session.addScript(api, given.times === ALL ? { ...given, times: Infinity } : given))
    },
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

function stateOf(session: Session, id: number) {
  const { answered, remaining } = session.script(id)
  return { id, answered, remaining: remaining === Infinity ? ALL : remaining }
}
