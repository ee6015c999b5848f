import { consumerSettings } from '../../../../../src/client/options.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { batch } from '../judge.ts'
import { type ClientScript, failure, orders, testBothWays } from './client-script.ts'

/** A consumer at offset 1 fetches the batch with the offsets 0 to 2, in leader epoch 4 and session 9. */
function start(script: ClientScript, divergingEpoch = { epoch: -1, endOffset: -1 }) {
  script.emit('ConsumerOpened', { settings: consumerSettings({}) })
  script.learn()
  script.emit('ConsumerAssigned', { assignments: [{ ...orders, from: 1 }] })
  script.emit('PollStarted', { maxWaitMs: 0 })
  const records = batch({ at: 0, count: 3, leaderEpoch: 4 })
  const partitions = [{ partitionIndex: 0, errorCode: 0, preferredReadReplica: -1, divergingEpoch, records }]
  fetch(
    script,
    { fetchOffset: 1, lastFetchedEpoch: -1 },
    0,
  )({ errorCode: 0, sessionId: 9, responses: [{ topic: 'orders', partitions }] })
}

function fetch(script: ClientScript, position: object | undefined, sessionEpoch = 1) {
  const partitions = position
    ? [{ partition: 0, currentLeaderEpoch: 0, fetchOffset: 3, lastFetchedEpoch: 4, ...position }]
    : []
  return script.send(apis.fetch, { sessionId: 9, sessionEpoch, topics: [{ topic: 'orders', partitions }] })
}

function returns(script: ClientScript, offsets: number[]) {
  const records = offsets.map((offset) => ({ ...orders, offset, headers: [] }))
  script.emit('PollEnded', { outcome: { kind: 'records', records } })
}

for (const [name, offsets, message] of [
  ['repeats', [0, 1, 2], /returned offset 0 of orders-0; expected 1/],
  ['skips', [2], /returned offset 2 of orders-0; expected 1/],
  ['holds back', [1], /returned 1 records; expected 2/],
  ['ignores', [], /although it has fetched offset 1/],
] as const) {
  testBothWays(`a poll ${name} no fetched record`, message, (script, isWrong) => {
    start(script)
    returns(script, isWrong ? [...offsets] : [1, 2])
  })
}

testBothWays('an incremental fetch lists a position that has moved', /at offset 1; expected 3/, (script, isWrong) => {
  start(script)
  fetch(script, isWrong ? undefined : {})
})

testBothWays('a fetch has the epoch of the last batch', /after leader epoch -1; expected 4/, (script, isWrong) => {
  start(script)
  fetch(script, { lastFetchedEpoch: isWrong ? -1 : 4 })
})

testBothWays('a session is continued', /expected epoch 1 of session 9/, (script, isWrong) => {
  start(script)
  fetch(script, {}, isWrong ? 0 : 1)
})

testBothWays('a truncation is reported', /nothing instead of LOG_TRUNCATED/, (script, isWrong) => {
  start(script, { epoch: 3, endOffset: 0 })
  if (!isWrong) script.emit('PartitionFailed', { ...orders, failure: failure('LOG_TRUNCATED') })
  returns(script, [])
})
