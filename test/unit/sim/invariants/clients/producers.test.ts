import { type ProducerOptions, producerSettings } from '../../../../../src/client/options.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { batch } from '../judge.ts'
import { type ClientScript, failure, lost, orders, testBothWays } from './client-script.ts'

const record = { timestamp: 0, key: null, value: null }

/** Opens a producer and gives it the record. */
function start(script: ClientScript, options: ProducerOptions = {}) {
  script.emit('ProducerOpened', { settings: producerSettings({ lingerMs: 0, ...options }), isTransactional: false })
  script.learn()
  script.emit('SendStarted', { ...orders, record })
}

function produce(script: ClientScript, { broker = 1, sequence = 0, records = [record] } = {}) {
  script.emit('BatchEncoded', { ...orders, records, bytes: batch({ at: 0, producer: 7, sequence }) })
  return script.send(apis.produce, { acks: -1, topicData: [{ name: 'orders' }] }, broker)
}

function response(code: number, currentLeader = { leaderId: -1, leaderEpoch: -1 }) {
  return {
    responses: [{ name: 'orders', partitionResponses: [{ index: 0, errorCode: code, baseOffset: 5, currentLeader }] }],
  }
}

function acknowledge(script: ClientScript, offset = 5) {
  produce(script)(response(0))
  script.emit('SendEnded', { record, outcome: { kind: 'acknowledged', partition: 0, offset } })
}

testBothWays('a send returns the offset of its response', /expected offset 5/, (script, isWrong) => {
  start(script)
  acknowledge(script, isWrong ? 6 : 5)
})

testBothWays(
  'a send does not fail with a retriable error',
  /failed definitely with NOT_ENOUGH_REPLICAS/,
  (script, isWrong) => {
    const error = isWrong ? 'NOT_ENOUGH_REPLICAS' : 'INVALID_RECORD'
    start(script)
    produce(script)(response(errorCode[error]))
    script.emit('SendEnded', { record, outcome: failure(error) })
  },
)

testBothWays('a deposed leader may have appended the batch', /an attempt may have appended it/, (script, isWrong) => {
  start(script, { deliveryTimeoutMs: 50 })
  produce(script)(response(errorCode.NOT_LEADER_OR_FOLLOWER))
  script.pass(50)
  script.emit('SendEnded', { record, outcome: failure('DELIVERY_TIMED_OUT', isWrong ? 'definite' : 'indefinite') })
})

testBothWays('only a new leader is tried at once', /repeated a batch for orders-0 after 0 ms/, (script, isWrong) => {
  start(script)
  produce(script)(response(errorCode.NOT_LEADER_OR_FOLLOWER, { leaderId: 1, leaderEpoch: isWrong ? 0 : 1 }))
  produce(script)
})

testBothWays('metadata of an older epoch is ignored', /knows that node 2 leads/, (script, isWrong) => {
  start(script)
  script.learn(2, 1)
  script.learn(1, 0)
  produce(script, { broker: isWrong ? 1 : 2 })
})

testBothWays('a lost connection makes a producer refresh its metadata', /has not refreshed/, (script, isWrong) => {
  start(script)
  produce(script)(lost)
  if (!isWrong) script.learn()
  script.emit('ConnectionAwaited')
  script.pass(2000)
})

testBothWays('a retry keeps its sequence number', /expected sequence 0/, (script, isWrong) => {
  start(script)
  produce(script)(lost)
  script.pass(100)
  produce(script, { sequence: isWrong ? 1 : 0 })
})

testBothWays('a batch fails for its sequence only if it was overtaken', /failed definitely/, (script, isWrong) => {
  const later = { ...record }
  start(script)
  const respond = produce(script)
  if (!isWrong) script.emit('SendStarted', { ...orders, record: later })
  const respondToLater = isWrong ? undefined : produce(script, { sequence: 1, records: [later] })
  respond(response(errorCode.NOT_ENOUGH_REPLICAS))
  respondToLater?.(response(0))
  if (!isWrong) script.emit('SendEnded', { record: later, outcome: { kind: 'acknowledged', partition: 0, offset: 5 } })
  script.pass(100)
  produce(script)(response(errorCode.OUT_OF_ORDER_SEQUENCE_NUMBER))
  script.emit('SendEnded', { record, outcome: failure('OUT_OF_ORDER_SEQUENCE_NUMBER') })
})

for (const ms of [10, 90]) {
  testBothWays(`a batch that must linger for 50 ms is not sent after ${ms}`, /lingered for/, (script, isWrong) => {
    start(script, { lingerMs: 50 })
    script.pass(isWrong ? ms : 50)
    produce(script)
  })
}

testBothWays('a flush does not end before an earlier send', /ended before an earlier send/, (script, isWrong) => {
  start(script)
  script.emit('FlushStarted')
  if (isWrong) script.emit('FlushEnded')
  script.pass(1)
  acknowledge(script)
})

testBothWays('a commit that lost its response may have committed', /may have committed/, (script, isWrong) => {
  start(script)
  acknowledge(script)
  script.emit('TransactionStepStarted', { step: 'commit' })
  script.send(apis.endTxn, { committed: true })(lost)
  const outcome = { ...failure('API_TIMED_OUT', isWrong ? 'definite' : 'indefinite'), recovery: 'retry' }
  script.emit('TransactionStepEnded', { step: 'commit', outcome })
})
