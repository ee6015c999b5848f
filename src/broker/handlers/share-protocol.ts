/** What the handlers of share groups (KIP-932) have in common. A feature of the cluster enables them. */

import { type ErrorCode, errorCode, errorMessage } from '../../protocol/errors.ts'
import type { ShareGroups } from '../groups/share-groups.ts'
import { SHARE_VERSION } from '../metadata/features.ts'
import type { Services } from './services.ts'

export function isShareProtocolEnabled({ image }: Pick<Services, 'image'>): boolean {
  return (image.features().get(SHARE_VERSION) ?? 0) > 0
}

/** The share groups of the shard that stores this id, or the error for a request about it. */
export function shareGroupsOf(services: Services, groupId: string): ShareGroups | ErrorCode {
  if (!isShareProtocolEnabled(services)) return errorCode.UNSUPPORTED_VERSION
  if (groupId === '') return errorCode.INVALID_GROUP_ID
  const shard = services.groups.shardOf(groupId)
  return typeof shard === 'number' ? shard : shard.shares
}

export function errorFields(code: number, message?: string) {
  return { errorCode: code, errorMessage: code === errorCode.NONE ? null : (message ?? errorMessage(code)) }
}
