/** The parts of a broker that a fetch uses. */

import type { BufferPool } from '../../world/buffer-pool.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { ByteBudget } from '../delayed/byte-budget.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Partitions } from '../replication/partitions.ts'

export interface FetchServices {
  readonly world: World
  readonly settings: BrokerSettings
  readonly image: MetadataImage
  readonly partitions: Partitions
  /** The pool for fetched batches. */
  readonly buffers: BufferPool
  /** The memory budget for records that fetches have read and not yet passed on. */
  readonly fetchBytes: ByteBudget
}
