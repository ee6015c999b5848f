/** The ways in which generations of clients speak the group protocols. They are modelled on the clients that they are named after. */

export interface ClientStyle {
  readonly name: string
  /** The versions of the requests, and of the subscription in JoinGroup. */
  readonly versions: Readonly<
    Record<'join' | 'sync' | 'heartbeat' | 'leave' | 'commit' | 'fetch' | 'subscription' | 'consumer', number>
  >
  /** The assignors that it offers after the one of its profile. */
  readonly moreAssignors: readonly string[]
  /** Whether it sends all fields in every ConsumerGroupHeartbeat, or only those that have changed. */
  readonly repeatsFields: boolean
}

export const clientStyles: readonly ClientStyle[] = [
  {
    name: 'Java 4',
    versions: { join: 9, sync: 5, heartbeat: 4, leave: 5, commit: 10, fetch: 10, subscription: 3, consumer: 1 },
    moreAssignors: ['range', 'cooperative-sticky'],
    repeatsFields: false,
  },
  {
    name: 'librdkafka',
    versions: { join: 5, sync: 3, heartbeat: 3, leave: 1, commit: 9, fetch: 9, subscription: 3, consumer: 1 },
    moreAssignors: ['range'],
    repeatsFields: false,
  },
  {
    name: 'Java 3',
    versions: { join: 7, sync: 5, heartbeat: 4, leave: 4, commit: 9, fetch: 8, subscription: 2, consumer: 0 },
    moreAssignors: ['cooperative-sticky', 'range'],
    repeatsFields: true,
  },
  {
    name: 'Java 0.10',
    versions: { join: 0, sync: 0, heartbeat: 0, leave: 0, commit: 2, fetch: 1, subscription: 0, consumer: 1 },
    moreAssignors: ['range'],
    repeatsFields: false,
  },
]
