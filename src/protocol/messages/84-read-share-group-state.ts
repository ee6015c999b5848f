/**
 * ReadShareGroupState (key 84): a leader loads the state of share partitions, and fences earlier leaders.
 *
 * Version 0, which is flexible (KIP-932).
 */

import { array, int8, int16, int32, int64, message, string, uuid } from '../schema.ts'

/** The request of ReadShareGroupStateSummary has the same field. */
export const topicsToRead = array(
  {
    topicId: uuid({ versions: '0+' }),
    partitions: array(
      {
        partition: int32({ versions: '0+' }),
        leaderEpoch: int32({ versions: '0+' }),
      },
      { versions: '0+' },
    ),
  },
  { versions: '0+' },
)

/** Ranges of offsets with their delivery state, as they are read, written and stored. */
export const stateBatches = array(
  {
    firstOffset: int64({ versions: '0+' }),
    lastOffset: int64({ versions: '0+' }),
    deliveryState: int8({ versions: '0+' }),
    deliveryCount: int16({ versions: '0+' }),
  },
  { versions: '0+' },
)

/** The request's schema. */
export const readShareGroupStateRequest = message(
  { name: 'ReadShareGroupStateRequest', apiKey: 84, versions: '0', flexible: '0+' },
  {
    groupId: string({ versions: '0+' }),
    topics: topicsToRead,
  },
)

/** The response's schema. */
export const readShareGroupStateResponse = message(
  { name: 'ReadShareGroupStateResponse', apiKey: 84, versions: '0', flexible: '0+' },
  {
    results: array(
      {
        topicId: uuid({ versions: '0+' }),
        partitions: array(
          {
            partition: int32({ versions: '0+' }),
            errorCode: int16({ versions: '0+' }),
            errorMessage: string({ versions: '0+', nullable: '0+', default: null }),
            stateEpoch: int32({ versions: '0+' }),
            startOffset: int64({ versions: '0+' }),
            stateBatches,
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)
