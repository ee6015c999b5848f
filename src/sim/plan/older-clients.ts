/**
 * The highest API versions of older clients. Both name topics instead of using their ids in Produce and Fetch, and receive no
 * leader hints. Clients from before leader epochs (KIP-320) are left out, because they may lose their position in a failover.
 */
export const olderClients = {
  'kafka-2.4': {
    Produce: 8,
    Fetch: 11,
    ListOffsets: 5,
    Metadata: 9,
    InitProducerId: 2,
    CreateTopics: 5,
    DeleteTopics: 4,
  },
  'kafka-2.8': {
    Produce: 9,
    Fetch: 12,
    ListOffsets: 6,
    Metadata: 11,
    InitProducerId: 4,
    CreateTopics: 7,
    DeleteTopics: 6,
  },
} as const

export type OlderClient = keyof typeof olderClients
