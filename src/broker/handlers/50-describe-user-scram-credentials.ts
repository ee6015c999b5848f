/** DescribeUserScramCredentials (key 50), version 0: the mechanisms and iteration counts of users, from this node's image (KIP-554). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { SCRAM } from '../../wire/sasl/scram.ts'
import type { ScramCredentials } from '../metadata/scram-table.ts'
import { handler } from './services.ts'

export const handleDescribeUserScramCredentials = handler(
  apis.describeUserScramCredentials,
  {
    required: ['Cluster:Describe'],
    denied: (denial, { users }) => ({
      ...denial,
      results: (users ?? []).map(() => ({ user: '', ...denial, credentialInfos: [] })),
    }),
  },
  ({ image: { scramCredentials } }, _context, { users }, answer) => {
    const isRepeated = new Map<string, boolean>()
    for (const { name } of users ?? []) isRepeated.set(name, isRepeated.has(name))
    if (isRepeated.size === 0) for (const { name } of scramCredentials.values()) isRepeated.set(name, false)
    const results = [...isRepeated].map(([user, isTwice]) =>
      isTwice ? repeated(user) : describeUser(scramCredentials, user),
    )
    answer({ errorCode: errorCode.NONE, errorMessage: '', results })
  },
)

function describeUser(credentials: ScramCredentials, user: string) {
  const credentialInfos = Object.values(SCRAM).flatMap(({ type: mechanism }) => {
    const iterations = credentials.get(user, mechanism)?.iterations
    return iterations === undefined ? [] : [{ mechanism, iterations }]
  })
  if (credentialInfos.length > 0) return { user, errorCode: errorCode.NONE, errorMessage: '', credentialInfos }
  const errorMessage = `Attempt to describe a user credential that does not exist: ${user.slice(0, NAME_SHOWN_MAX)}`
  return { user, errorCode: errorCode.RESOURCE_NOT_FOUND, errorMessage, credentialInfos }
}

function repeated(user: string) {
  const errorMessage = `Cannot describe SCRAM credentials for the same user twice in a single request: ${user.slice(0, NAME_SHOWN_MAX)}`
  return { user, errorCode: errorCode.DUPLICATE_RESOURCE, errorMessage, credentialInfos: [] }
}

/** A name of the greatest length would not fit in a message. */
const NAME_SHOWN_MAX = 1000
