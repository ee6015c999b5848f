/**
 * DescribeUserScramCredentials (key 50): the SCRAM mechanisms and iteration counts of users.
 *
 * Version 0; flexible.
 * - 0: the users (KIP-554).
 */

import { array, int8, int16, int32, message, string } from '../schema.ts'

/** The request's schema. No users means all of them. */
export const describeUserScramCredentialsRequest = message(
  { name: 'DescribeUserScramCredentialsRequest', apiKey: 50, versions: '0', flexible: '0+' },
  {
    users: array({ name: string({ versions: '0+' }) }, { versions: '0+', nullable: '0+' }),
  },
)

/** The response's schema. */
export const describeUserScramCredentialsResponse = message(
  { name: 'DescribeUserScramCredentialsResponse', apiKey: 50, versions: '0', flexible: '0+' },
  {
    throttleTimeMs: int32({ versions: '0+', default: 0 }),
    errorCode: int16({ versions: '0+' }),
    errorMessage: string({ versions: '0+', nullable: '0+' }),
    results: array(
      {
        user: string({ versions: '0+' }),
        errorCode: int16({ versions: '0+' }),
        errorMessage: string({ versions: '0+', nullable: '0+' }),
        credentialInfos: array(
          {
            mechanism: int8({ versions: '0+' }),
            iterations: int32({ versions: '0+' }),
          },
          { versions: '0+' },
        ),
      },
      { versions: '0+' },
    ),
  },
)
