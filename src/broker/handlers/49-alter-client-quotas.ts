/** AlterClientQuotas (key 49), versions 0 to 1: sets and removes quotas of users, client ids and addresses (KIP-546). */

import { apis } from '../../protocol/apis.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { AlterClientQuotasRequest } from '../../protocol/messages/49-alter-client-quotas.ts'
import { inJavaOrder } from '../config/java-order.ts'
import { alterClientQuotas } from '../controller/client-quotas.ts'
import type { Denial } from './needs.ts'
import { handler } from './services.ts'

const needs = {
  required: ['Cluster:AlterConfigs'],
  denied: (denial: Denial, { entries }: AlterClientQuotasRequest) => ({
    entries: entries.map(({ entity }) => ({ entity, ...denial })),
  }),
} as const

export const handleAlterClientQuotas = handler(
  apis.alterClientQuotas,
  needs,
  ({ controller }, _context, request, answer) =>
    alterClientQuotas(controller, request, (outcomes) =>
      answer({
        entries: outcomes.map(({ entity, refusal }) => ({
          entity: inJavaOrder(entity, ({ entityType }) => entityType),
          errorCode: refusal?.errorCode ?? errorCode.NONE,
          errorMessage: refusal?.errorMessage ?? null,
        })),
      }),
    ),
)
