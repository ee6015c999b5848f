/** The switch of share groups (KIP-932), which is a feature of the cluster. */

import { SHARE_VERSION } from '../metadata/features.ts'
import type { Services } from './services.ts'

export function isShareProtocolEnabled({ image }: Pick<Services, 'image'>): boolean {
  return (image.features().get(SHARE_VERSION) ?? 0) > 0
}
