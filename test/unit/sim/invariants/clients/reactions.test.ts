import { groupSettings } from '../../../../../src/client/group/group-options.ts'
import { producerSettings } from '../../../../../src/client/options.ts'
import { apis } from '../../../../../src/protocol/apis.ts'
import { errorCode } from '../../../../../src/protocol/errors.ts'
import { type ClientScript, failure, testBothWays } from './client-script.ts'

const openMember = (script: ClientScript) =>
  script.emit('MemberOpened', { settings: groupSettings({ groupId: 'billing', topics: ['orders'] }) })

testBothWays('a final error is not retried', /repeated a DeleteTopics request after/, (script, isWrong) => {
  script.emit('AdminCallStarted')
  script.call(apis.deleteTopics)
  script.send(apis.deleteTopics)({ errorCode: isWrong ? errorCode.INVALID_REQUEST : errorCode.NOT_CONTROLLER })
  script.pass(100)
  script.send(apis.deleteTopics)
})

testBothWays('a request to a former leader waits for metadata', /with its old metadata/, (script, isWrong) => {
  script.emit('AdminCallStarted')
  script.call(apis.deleteRecords)
  script.send(apis.deleteRecords)({ errorCode: errorCode.NOT_LEADER_OR_FOLLOWER })
  script.pass(100)
  if (!isWrong) script.learn()
  script.send(apis.deleteRecords)
})

testBothWays('an admin call does not succeed after an error', /succeeded after NON_EMPTY_GROUP/, (script, isWrong) => {
  script.emit('AdminCallStarted')
  script.send(apis.deleteGroups)({ errorCode: errorCode.NON_EMPTY_GROUP })
  script.emit('AdminCallEnded', { failures: isWrong ? [] : [failure('NON_EMPTY_GROUP')] })
})

testBothWays('an admin call gets an outcome', /has a pending outcome/, (script, isWrong) => {
  script.emit('AdminCallStarted')
  if (!isWrong) script.emit('AdminCallEnded', { failures: [] })
  script.pass(1500)
})

testBothWays('a member joins with the id that it was given', /expected "given"/, (script, isWrong) => {
  openMember(script)
  const body = { memberId: '', protocols: [] }
  script.send(apis.joinGroup, body)({ errorCode: errorCode.MEMBER_ID_REQUIRED, memberId: 'given' })
  script.send(apis.joinGroup, isWrong ? body : { ...body, memberId: 'given' })
})

testBothWays(
  'a member that is rejoining may drop its id if a commit finds it unknown',
  /expected "m1"/,
  (script, isWrong) => {
    openMember(script)
    script.send(apis.joinGroup, { memberId: '', protocols: [] })({ errorCode: errorCode.NONE, memberId: 'm1' })
    const commit = { memberId: isWrong ? 'an earlier id' : 'm1', generationIdOrMemberEpoch: 1, topics: [] }
    script.send(apis.offsetCommit, commit)({ errorCode: errorCode.UNKNOWN_MEMBER_ID })
    script.send(apis.joinGroup, { memberId: '', protocols: [] })
  },
)

testBothWays('a fenced member does not join again', /after FENCED_INSTANCE_ID/, (script, isWrong) => {
  openMember(script)
  script.send(apis.syncGroup, { memberId: 'a' })({
    errorCode: isWrong ? errorCode.FENCED_INSTANCE_ID : errorCode.ILLEGAL_GENERATION,
  })
  script.call(apis.joinGroup)
})

testBothWays('a producer stops only after a fatal error', /an abort would let it continue/, (script, isWrong) => {
  const error = isWrong ? 'TRANSACTION_ABORTABLE' : 'PRODUCER_FENCED'
  script.emit('ProducerOpened', { settings: producerSettings({}), isTransactional: true })
  script.send(apis.addOffsetsToTxn)({ errorCode: errorCode[error] })
  script.emit('TransactionRefused', { failure: failure(error) })
})

testBothWays(
  'a producer stops if it is refused an epoch after a commit',
  /would let it continue/,
  (script, isWrong) => {
    const error = 'CLUSTER_AUTHORIZATION_FAILED'
    script.emit('ProducerOpened', { settings: producerSettings({}), isTransactional: true })
    script.emit('TransactionStepStarted', { step: 'commit', imitatesOldClients: false })
    const endCall = script.call(apis.initProducerId)
    const body = { transactionalId: 'shop', producerId: -1, producerEpoch: -1 }
    script.send(apis.initProducerId, body)({ errorCode: isWrong ? errorCode.NONE : errorCode[error] })
    endCall()
    script.emit('TransactionStepEnded', { step: 'commit', outcome: { kind: 'ok' } })
    script.emit('TransactionRefused', { failure: failure(error) })
  },
)

testBothWays('a share consumer opens a new session if its own is gone', /has no session/, (script, isWrong) => {
  script.emit('ShareConsumerOpened')
  const fetch = (shareSessionEpoch: number) => script.send(apis.shareFetch, { shareSessionEpoch, topics: [] })
  fetch(0)({ errorCode: errorCode.SHARE_SESSION_NOT_FOUND, responses: [] })
  fetch(isWrong ? 1 : 0)
})

testBothWays('a share consumer reports a final error', /did not report GROUP_MAX_SIZE_REACHED/, (script, isWrong) => {
  script.emit('ShareConsumerOpened')
  script.send(apis.shareGroupHeartbeat, { memberEpoch: 0 })({ errorCode: errorCode.GROUP_MAX_SIZE_REACHED })
  const outcome = isWrong ? { kind: 'records', records: [] } : failure('GROUP_MAX_SIZE_REACHED')
  script.emit('SharePollEnded', { outcome })
})

testBothWays('closing a producer ends its sends', /is closed, but has a pending send/, (script, isWrong) => {
  const record = { key: null, value: null }
  script.emit('ProducerOpened', { settings: producerSettings({}), isTransactional: false })
  script.emit('SendStarted', { record, topic: 'orders' })
  script.emit('ClientClosed')
  if (!isWrong) script.emit('SendEnded', { record, outcome: failure('CLOSED') })
  script.pass(500)
})
