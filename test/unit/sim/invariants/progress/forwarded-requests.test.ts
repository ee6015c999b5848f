import { expect, test } from 'vitest'
import { apis } from '../../../../../src/protocol/apis.ts'
import { forwardedRequestsEnd } from '../../../../../src/sim/invariants/progress/forwarded-requests.ts'
import { TimedBroker } from './timed-broker.ts'

test.each([
  { afterMs: 300, problem: 'gave up CreateTopics of admin after 300 ms, but its timeout is 500 ms' },
  { afterMs: 550, problem: undefined },
  { afterMs: 3000, problem: 'still forwards CreateTopics of admin' },
])('a broker gives up a forwarded request after $afterMs ms: $problem', ({ afterMs, problem }) => {
  const broker = new TimedBroker({ 'internal.request.timeout.ms': '500' }, {}, [forwardedRequestsEnd])
  const traced = { api: apis.createTopics.key, clientId: 'admin', correlationId: 1, request: { version: 7, body: {} } }
  broker.event({ type: 'RequestStarted', ...traced })
  broker.pass(afterMs)
  broker.event({ type: 'RequestAnswered', ...traced })
  expect(broker.violations.slice(0, 1)).toEqual(problem === undefined ? [] : [expect.stringContaining(problem)])
})
