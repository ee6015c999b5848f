/** The fields that several routes have. */

import { WAIT_MS } from '../../../cluster/checked-fields.ts'
import { scriptableApi, scriptableApiOrAll, scriptableError } from '../../../cluster/requests/check-script.ts'
import { integer, mapOf } from '../../../world/checks.ts'
import { limits } from '../limits.ts'
import { int32, type Schema, shortText, titled } from '../schema.ts'

export const brokerId = int32(0)
export const partition = int32(0)
export const count = integer(0, Number.MAX_SAFE_INTEGER)
/** −1 stands for none or for no limit. */
export const countOrNone = integer(-1, Number.MAX_SAFE_INTEGER)
export const withinMs: Schema<number> = { ...integer(0, limits.waitMs), default: WAIT_MS }
export const topic: Schema<string> = { type: 'string', pattern: '^[a-zA-Z0-9._-]{1,249}$' }

export const api = titled('Api', scriptableApi)
export const apiOrAll = titled('ApiOrAll', scriptableApiOrAll)
export const countsByApi = mapOf(count, shortText)
export const error = titled('KafkaError', scriptableError)
