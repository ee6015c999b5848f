/** The share coordinator of this broker. It has no shard and no timer until a share group needs its topic. */

import type { ErrorCode } from '../../protocol/errors.ts'
import { Coordinator } from '../coordinator/coordinator.ts'
import { InternalTopic, type InternalTopicOptions } from '../coordinator/internal-topic.ts'
import { internalTopics } from '../coordinator/internal-topics.ts'
import type { CoordinatorRules } from '../coordinator/rules.ts'
import { type SharePartitionKey, shareStateId } from '../coordinator/share-state-client.ts'
import type { ShareStateRules } from './rules.ts'
import { ShareShard, type ShareShardOptions } from './share-shard.ts'

export interface ShareCoordinatorOptions extends Omit<ShareShardOptions, 'rules'>, Omit<InternalTopicOptions, 'image'> {
  readonly rules: { readonly coordinator: CoordinatorRules; readonly shareState: ShareStateRules }
}

export class ShareCoordinator {
  readonly topic: InternalTopic
  readonly #coordinator: Coordinator<ShareShard>

  /** Must be constructed before the partitions are loaded. */
  constructor(options: ShareCoordinatorOptions) {
    const { rules, image, settings } = options
    const shardOptions = { ...options, rules: rules.shareState }
    this.topic = new InternalTopic(internalTopics.shareState, options)
    this.#coordinator = new Coordinator({
      topic: internalTopics.shareState,
      ...options,
      rules: rules.coordinator,
      loadMs: options.counters?.shareStateLoadMs,
      commitTimeoutMs: () => settings.value('share.coordinator.write.timeout.ms'),
      newShard: (log, partition) => new ShareShard(shardOptions, log, partition),
    })
    image.onPublished(({ removedTopics }) => {
      if (removedTopics.length > 0) for (const shard of this.#coordinator.shards()) shard.dropDeletedTopics()
    })
  }

  /** Returns the shard of a share partition, or NOT_COORDINATOR or COORDINATOR_LOAD_IN_PROGRESS. */
  shardOf(key: SharePartitionKey): ShareShard | ErrorCode {
    return this.#coordinator.shardOf(shareStateId(key))
  }

  /** Called before a clean shutdown. */
  stop(): void {
    this.#coordinator.stop()
  }

  checkBetweenEvents(): void {
    this.#coordinator.checkBetweenEvents()
  }

  checkStopped(): void {
    this.#coordinator.checkStopped()
  }
}
