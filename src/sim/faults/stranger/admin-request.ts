/** Defines requests of administrators whose outcome does not depend on the state of the cluster, and which change nothing. */

import type { Api } from '../../../protocol/apis.ts'
import { type ErrorCode, errorCode } from '../../../protocol/errors.ts'
import { firstError, undecidedCodes } from '../../../protocol/response-outcome.ts'
import type { Encodable, Message } from '../../../protocol/schema.ts'
import { type InvalidRequest, type LedPartition, requestsOf } from './invalid-request.ts'

/** A request next to each limit is valid, and must get NONE. It only validates, so that the limit is tested from both sides. */
export function adminRequest<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  expected: ErrorCode,
  body: Encodable<Request>,
  inconclusive: readonly ErrorCode[] = [],
): InvalidRequest {
  return requestsOf(api, firstError, [...undecidedCodes, ...inconclusive])(expected, () => body)
}

/** A request about a partition that exists, unless its topic has just been deleted. */
export function partitionRequest<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  expected: ErrorCode,
  body: (partition: LedPartition) => Encodable<Request>,
): InvalidRequest {
  const inconclusive = [...undecidedCodes, errorCode.UNKNOWN_TOPIC_OR_PARTITION]
  return requestsOf(api, firstError, inconclusive)(expected, ({ partition }) => partition && body(partition))
}
