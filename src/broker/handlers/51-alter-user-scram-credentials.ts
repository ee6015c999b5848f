/**
 * AlterUserScramCredentials (key 51), version 0: creates, replaces and deletes credentials, one for each user (KIP-554). Existing
 * sessions are not affected until they re-authenticate.
 */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import { alterScramCredentials } from '../controller/scram-credentials.ts'
import { handler } from './services.ts'

export const handleAlterUserScramCredentials = handler(
  apis.alterUserScramCredentials,
  {
    required: ['Cluster:Alter'],
    denied: (denial, { deletions, upsertions }) => {
      const users = new Set([...deletions, ...upsertions].map(({ name }) => name))
      return { results: [...users].sort().map((user) => ({ user, ...denial })) }
    },
  },
  ({ controller }, _context, request, answer) =>
    alterScramCredentials(controller, request, (outcomes) => {
      const results = [...outcomes].map(([user, refusal]) => ({
        user,
        errorCode: refusal?.errorCode ?? errorCode.NONE,
        errorMessage: refusal?.errorMessage ?? null,
      }))
      answer({ results })
    }),
)
