/** Allocates a producer id for a service that stores it, and chooses its epochs itself (`GivenIdentity` in `options.ts`). */

import { apis } from '../protocol/apis.ts'
import { errorCode, isRetriable } from '../protocol/errors.ts'
import { askApi } from './api-call.ts'
import { failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'

/** Asks any broker for a producer id that nobody else has. Its epoch is 0. */
export function newProducerId(
  services: Services,
  timeoutMs = services.settings.defaultApiTimeoutMs,
): Promise<Outcome<number>> {
  const body = { transactionalId: null, transactionTimeoutMs: services.settings.requestTimeoutMs }
  const isFinal = (response: { readonly errorCode: number }) => !isRetriable(response.errorCode)
  return askApi(services, { api: apis.initProducerId, body, timeoutMs, isFinal }, ({ errorCode: code, producerId }) =>
    code === errorCode.NONE
      ? { kind: 'ok', value: producerId }
      : failureOfCode(code, 'a producer id was asked for', null),
  )
}
