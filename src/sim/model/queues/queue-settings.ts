/** The settings of a share group in a node's image. The broker's settings are their defaults. Source: KIP-932. */

import { CONFIG_RESOURCE } from '../../../protocol/constants.ts'
import type { Basis } from '../basis.ts'
import type { Node } from '../nodes/node.ts'

export type QueueSettings = ReturnType<typeof queueSettingsAt>

export function queueSettingsAt(
  { catalogs }: Pick<Basis, 'catalogs'>,
  node: Node,
  group: string,
  imageEnd = node.imageEnd,
) {
  const own = catalogs.at(imageEnd).state.configsOf(group, CONFIG_RESOURCE.group)
  const number = (name: 'record.lock.duration.ms' | 'delivery.count.limit' | 'partition.max.record.locks') =>
    Number(own.get(`share.${name}`) ?? node.setting(`group.share.${name}`))
  return {
    lockMs: number('record.lock.duration.ms'),
    deliveryLimit: number('delivery.count.limit'),
    inFlightMax: number('partition.max.record.locks'),
    allowsRenewal: own.get('share.renew.acknowledge.enable') !== 'false',
    readsCommitted: own.get('share.isolation.level') === 'read_committed',
    reset: own.get('share.auto.offset.reset') ?? 'latest',
  }
}
