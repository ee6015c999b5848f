/** Where samsa responds differently from Apache Kafka 4.4 on purpose. */

const state = (startOffset: number, batches: string) =>
  `results=(topicId=ID partitions=(stateEpoch=3 startOffset=${startOffset} stateBatches=${batches}))`

const emptyGroup = (epoch: number) =>
  `groups=(groupId=NAME groupState=Empty groupEpoch=${epoch} assignmentEpoch=${epoch} assignorName=simple authorizedOperations=3400)`

/** The start of a line of a transcript, and samsa's response. */
const responses: Readonly<Record<string, string>> = {
  // The member has missed the response with its assignment. Kafka relies on it to send its subscription again.
  'ShareGroupHeartbeat, the previous epoch':
    'memberId=ann memberEpoch=3 heartbeatIntervalMs=5000 assignment=topicPartitions=(topicId=ID partitions=(0))',
  // Kafka erases the progress, so a delayed retry would deliver accepted records again.
  'ReadShareGroupState, initialized twice': 'results=(topicId=ID partitions=(stateEpoch=3 startOffset=40))',
  // Kafka keeps the state epoch, so the old session writes over the new offsets.
  'ShareAcknowledge, of the old state':
    'acquisitionLockTimeoutMs=30000 responses=(topicId=ID partitions=(errorCode=NOT_LEADER_OR_FOLLOWER currentLeader=leaderId=1)) nodeEndpoints=(nodeId=1)',
  // Kafka accepts a write for a higher epoch, which is one for a deleted group if the group was created again.
  'WriteShareGroupState, stateEpoch 7': 'results=(topicId=ID partitions=(errorCode=FENCED_STATE_EPOCH))',
  // In Kafka, a group that is created again repeats the epochs of the deleted one, so writes for the old state pass.
  'ShareGroupDescribe, valid': emptyGroup(3),
  'ShareGroupDescribe, unknown topic': emptyGroup(7),
  'ShareGroupDescribe, unknown partition': emptyGroup(9),
  'ShareGroupDescribe, negative partition': emptyGroup(11),
  // samsa always lists a partition that is new in the session. Kafka does so only if it could read; both mean no records.
  'ShareFetch, at the limit': 'acquisitionLockTimeoutMs=30000 responses=(topicId=ID partitions=())',

  // In Kafka, a release with a higher delivery count makes the finished offsets 14, 16 and 17 available again.
  'ReadShareGroupState, 10,14,22,0,2': state(10, '(10 11 0 1)(12 14 2 1)(15 22 0 2)'),
  'ReadShareGroupState, 10,16,17,4,1': state(10, '(10 11 0 1)(12 14 2 1)(15 15 0 2)(16 17 4 1)(18 22 0 2)'),
  'ReadShareGroupState, 13,23,25,0,2': state(13, '(13 14 2 1)(15 15 0 2)(16 17 4 1)(18 25 0 2)'),
  'ReadShareGroupState, 11,5,13,4,3': state(13, '(13 13 4 3)(14 14 2 1)(15 15 0 2)(16 17 4 1)(18 25 0 2)'),
  'ReadShareGroupState, -1,30,31,2,1': state(13, '(13 13 4 3)(14 14 2 1)(15 15 0 2)(16 17 4 1)(18 25 0 2)(30 31 2 1)'),

  // Kafka's code throws.
  'ShareFetch, an unknown mode': 'errorCode=INVALID_REQUEST',
  'DescribeShareGroupOffsets, no group id':
    'groups=(topics=(topicName=NAME topicId=ID partitions=(startOffset=-1 lag=-1)))',
  'DescribeShareGroupOffsets, negative partition':
    'groups=(groupId=NAME topics=(topicName=NAME topicId=ID partitions=(partitionIndex=-1 startOffset=-1 lag=-1)))',
  'AlterShareGroupOffsets, negative partition':
    'responses=(topicName=NAME topicId=ID partitions=(partitionIndex=-1 errorCode=UNKNOWN_TOPIC_OR_PARTITION))',
  'DeleteGroups, negative partition': 'results=(groupId=NAME)',
}

/** The line that samsa must have for a line of Kafka's transcript. */
export function expectedFor(line: string): string {
  const request = line.slice(0, line.lastIndexOf(': '))
  return request in responses ? `${request}: ${responses[request]}` : line
}
