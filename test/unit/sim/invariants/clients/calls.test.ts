import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { failure, lost, MACHINE, testBothWays } from './client-script.ts'

testBothWays(
  'a call ends at its timeout, unless its process is paused',
  /but its timeout is 500 ms/,
  (script, isWrong) => {
    script.call(apis.createTopics, 500)
    script.send(apis.createTopics)
    if (!isWrong) script.clock.apply({ node: MACHINE, resource: 'process', untilUs: 900_000 })
    script.pass(1000)
  },
)

testBothWays('a call does not time out early', /timed out after 400 of 500 ms/, (script, isWrong) => {
  const end = script.call(apis.createTopics, 500)
  script.pass(isWrong ? 400 : 500)
  end(failure('API_TIMED_OUT'))
})

testBothWays(
  'a call that lost a response fails indefinitely',
  /although a request may have taken effect/,
  (script, isWrong) => {
    const end = script.call(apis.createTopics, 0)
    script.send(apis.createTopics)(lost)
    end(failure('API_TIMED_OUT', isWrong ? 'definite' : 'indefinite'))
  },
)

testBothWays('a pending call is retried', /has sent nothing for 1200 ms/, (script, isWrong) => {
  script.pass(100)
  script.call(apis.createTopics)
  script.send(apis.createTopics)(lost)
  script.pass(isWrong ? 1500 : 1000)
})

testBothWays('the backoff doubles with each failure', /its backoff is at least 160 ms/, (script, isWrong) => {
  script.call(apis.createTopics)
  for (const ms of [0, 80, isWrong ? 80 : 160]) {
    script.pass(ms)
    script.send(apis.createTopics)(lost)
  }
})

testBothWays(
  'a new call does not trust a coordinator that has moved',
  /without looking for its coordinator/,
  (script, isWrong) => {
    const end = script.call(apis.heartbeat, 0)
    script.send(apis.heartbeat)({ errorCode: errorCode.NOT_COORDINATOR })
    end(failure('API_TIMED_OUT'))
    script.call(apis.heartbeat)
    if (!isWrong) script.send(apis.findCoordinator)({ errorCode: 0 })
    script.send(apis.heartbeat)
  },
)
