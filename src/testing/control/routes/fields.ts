/** The fields that several routes have. */

import { WAIT_MS } from '../../../cluster/checked-fields.ts'
import { scriptableApis } from '../../../cluster/requests/scripted-answers.ts'
import type { ApiName } from '../../../protocol/apis.ts'
import { type ErrorName, errorCode } from '../../../protocol/errors.ts'
import { limits } from '../limits.ts'
import { integer, type Schema } from '../schema.ts'

export const brokerId = integer(0)
export const partition = integer(0)
export const count = integer(0, Number.MAX_SAFE_INTEGER)
/** −1 stands for none or for no limit. */
export const countOrNone = integer(-1, Number.MAX_SAFE_INTEGER)
export const withinMs: Schema<number> = { ...integer(0, limits.waitMs), default: WAIT_MS }
export const topic: Schema<string> = { type: 'string', pattern: '^[a-zA-Z0-9._-]{1,249}$' }

export const api: Schema<ApiName> = { title: 'Api', type: 'string', enum: scriptableApis(), isNameCheckedLater: true }

export const error: Schema<Exclude<ErrorName, 'NONE'>> = {
  title: 'KafkaError',
  type: 'string',
  enum: Object.keys(errorCode).filter((name) => name !== 'NONE'),
  isNameCheckedLater: true,
}
