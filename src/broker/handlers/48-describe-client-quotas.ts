/**
 * DescribeClientQuotas (key 48), versions 0 to 1: lists the quotas in this broker's image whose entity matches a filter
 * (KIP-546). It reports what is configured, not which quota applies to a given client.
 */

import { apis } from '../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import type {
  DescribeClientQuotasRequest,
  DescribeClientQuotasResponseInput,
} from '../../protocol/messages/48-describe-client-quotas.ts'
import { inJavaOrder } from '../config/java-order.ts'
import { CLIENT_ID, IP, type QuotaEntity, USER } from '../metadata/quota-table.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const MATCH_NAME = 0
const MATCH_DEFAULT = 1
const MATCH_ANY = 2

const needs = {
  required: ['Cluster:DescribeConfigs'],
  denied: (denial: Denial) => failure(denial.errorCode, denial.errorMessage),
} as const

export const handleDescribeClientQuotas = handler(
  apis.describeClientQuotas,
  needs,
  ({ image }, _context, filter, answer) => {
    const problem = problemOf(filter)
    if (problem !== undefined) return answer(problem)
    const entries = [...image.quotas.values()]
      .filter(({ entity }) => matches(filter, entity))
      .map(({ entity, values }) => ({
        entity: inJavaOrder(entity, ({ entityType }) => entityType),
        values: inKafkasOrder(values),
      }))
    answer({ errorCode: errorCode.NONE, errorMessage: '', entries })
  },
)

/** Kafka copies the changes of a request into a table that grows with them. Later changes can alter its order. */
function inKafkasOrder(values: ReadonlyMap<string, number>) {
  const changes = inJavaOrder(
    Array.from(values, ([key, value]) => ({ key, value })),
    ({ key }) => key,
  )
  return inJavaOrder(changes, ({ key }) => key, values.size > 3 ? 8 : 4)
}

function problemOf({ components }: DescribeClientQuotasRequest): DescribeClientQuotasResponseInput | undefined {
  const invalid = (message: string) => failure(errorCode.INVALID_REQUEST, message)
  const types = new Set<string>()
  for (const { entityType, matchType, match } of components) {
    if (entityType === '') return invalid('An entity type cannot be empty.')
    if (types.has(entityType)) return invalid(`The filter has the entity type ${entityType} twice.`)
    if (![USER, CLIENT_ID, IP].includes(entityType)) {
      return failure(errorCode.UNSUPPORTED_VERSION, `The entity types are ${USER}, ${CLIENT_ID} and ${IP}.`)
    }
    if (![MATCH_NAME, MATCH_DEFAULT, MATCH_ANY].includes(matchType)) {
      return invalid(`The match type ${matchType} is unknown.`)
    }
    if ((matchType === MATCH_NAME) === (match === null)) {
      return invalid('The match type 0 needs a name, and the other types must not have one.')
    }
    types.add(entityType)
  }
  return types.has(IP) && types.size > 1
    ? invalid('Invalid entity filter component combination: an ip cannot be combined with a user or a client id.')
    : undefined
}

function matches({ components, strict }: DescribeClientQuotasRequest, entity: QuotaEntity): boolean {
  if (strict && entity.length !== components.length) return false
  return components.every(({ entityType, matchType, match }) =>
    entity.some((part) => part.entityType === entityType && (matchType === MATCH_ANY || part.entityName === match)),
  )
}

function failure(code: ErrorCode, errorMessage: string): DescribeClientQuotasResponseInput {
  return { errorCode: code, errorMessage, entries: null }
}
