/** How the client names a partition, and an offset in it. */

export interface TopicPartition {
  readonly topic: string
  readonly partition: number
}

/** The offset after the last record that can be read. */
export interface EndOffset extends TopicPartition {
  readonly offset: number
}

/** `orders-0`. */
export function partitionName({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`
}
