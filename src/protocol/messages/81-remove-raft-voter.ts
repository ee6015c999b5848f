/**
 * RemoveRaftVoter (key 81): makes a voter an observer of the metadata log.
 *
 * Version 0; flexible (KIP-853).
 */

import { int16, int32, message, string, uuid } from '../schema.ts'

/** The request's schema. */
export const removeRaftVoterRequest = message(
  { name: 'RemoveRaftVoterRequest', apiKey: 81, versions: '0', flexible: '0+' },
  {
    clusterId: string({ versions: '0+', nullable: '0+' }),
    voterId: int32({ versions: '0+' }),
    voterDirectoryId: uuid({ versions: '0+' }),
  },
)

/** The response's schema. */
export const removeRaftVoterResponse = message(
  { name: 'RemoveRaftVoterResponse', apiKey: 81, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+', ignorable: true }),
  },
)
