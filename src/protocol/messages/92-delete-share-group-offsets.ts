/**
 * DeleteShareGroupOffsets (key 92): deletes an empty share group's state for some topics.
 *
 * Version 0, which is flexible (KIP-932).
 */

import { array, int16, int32, message, string, uuid } from '../schema.ts'

/** The request's schema. */
export const deleteShareGroupOffsetsRequest = message(
  { name: 'DeleteShareGroupOffsetsRequest', apiKey: 92, versions: '0', flexible: '0+' },
  {
    groupId: string({ versions: '0+' }),
    topics: array(
      {
        topicName: string({ versions: '0+' }),
      },
      { versions: '0+' },
    ),
  },
)

/** The response's schema. */
export const deleteShareGroupOffsetsResponse = message(
  { name: 'DeleteShareGroupOffsetsResponse', apiKey: 92, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+' }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+', default: null }),
    responses: array(
      {
        topicName: string({ versions: '0+' }),
        topicId: uuid({ versions: '0+' }),
        errorCode: int16({ versions: '0+' }),
        errorMessage: string({ versions: '0+', nullable: '0+', default: null }),
      },
      { versions: '0+' },
    ),
  },
)
