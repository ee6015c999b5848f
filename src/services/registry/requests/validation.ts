/** Validates a message against a registered schema. This request is not part of Confluent's API. */

import { dependenciesOf, formatOf } from '../read-stored.ts'
import type { RegistryState } from '../registry-state.ts'
import { type Answer, answer, type Parameters, Refusal } from './answers.ts'
import { bodyOf, refuseOtherFields } from './body.ts'
import { withId } from './schemas.ts'

const PROBLEMS_MAX = 50

/** POST /schemas/ids/:id/validate */
export function validateMessage(state: RegistryState, request: Parameters): Answer {
  const { type, schema, references } = withId(state, request)[0]!
  const { message } = bodyOf(request)
  if (typeof message !== 'string')
    throw new Refusal('badRequest', 'the request needs a "message": the JSON or XML as a string')
  refuseOtherFields(bodyOf(request), ['message'])
  const problems = formatOf(request.formats, type).validate?.(message, schema, dependenciesOf(state, references))
  if (problems === undefined)
    throw new Refusal('notPermitted', `only JSON and XML messages can be validated, not ${type}`)
  return answer({ is_valid: problems.length === 0, messages: problems.slice(0, PROBLEMS_MAX) })
}
