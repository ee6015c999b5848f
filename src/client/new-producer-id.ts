/** Allocates a producer id for a service that stores it, and chooses its epochs itself (`GivenIdentity` in `options.ts`). */

import { apis } from '../protocol/apis.ts'
import { errorCode, isRetriable } from '../protocol/errors.ts'
import { promised } from '../world/promises.ts'
import { callApi } from './api-call.ts'
import { failureOfCode, type Outcome } from './outcomes.ts'
import type { Services } from './services.ts'

/** Asks any broker for a producer id that nobody else has. Its epoch is 0. */
export function newProducerId(
  services: Services,
  timeoutMs = services.settings.defaultApiTimeoutMs,
): Promise<Outcome<number>> {
  const body = { transactionalId: null, transactionTimeoutMs: services.settings.requestTimeoutMs }
  return promised(services.world.promises, (done) => {
    const call = { api: apis.initProducerId, body, timeoutMs }
    callApi(services, { ...call, isFinal: ({ errorCode: code }) => !isRetriable(code) }, (failure, response) => {
      if (response === undefined) return done(undefined, failure!)
      const { errorCode: code, producerId: value } = response
      done(
        undefined,
        code === errorCode.NONE ? { kind: 'ok', value } : failureOfCode(code, 'a producer id was asked for', null),
      )
    })
  })
}
