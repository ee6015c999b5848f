/**
 * DeleteShareGroupState (key 86): the group coordinator deletes the state of share partitions.
 *
 * Version 0, which is flexible (KIP-932).
 */

import { array, int32, message, string, uuid } from '../schema.ts'
import { stateResults } from './83-initialize-share-group-state.ts'

/** The request's schema. */
export const deleteShareGroupStateRequest = message(
  { name: 'DeleteShareGroupStateRequest', apiKey: 86, versions: '0', flexible: '0+' },
  {
    groupId: string({ versions: '0+' }),
    topics: array(
      {
        topicId: uuid({ versions: '0+' }),
        partitions: array(
          {
            partition: int32({ versions: '0+' }),
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)

/** The response's schema. */
export const deleteShareGroupStateResponse = message(
  { name: 'DeleteShareGroupStateResponse', apiKey: 86, versions: '0', flexible: '0+' },
  {
    results: stateResults,
  },
)
