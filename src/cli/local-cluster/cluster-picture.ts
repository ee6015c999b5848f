/** A snapshot of a cluster: the leader and ISR of each partition, and the lag of each replica. */

/** One replica of a partition. */
export interface ReplicaPicture {
  readonly broker: number
  readonly isInSync: boolean
  /** The lag in records. Undefined if the leader or this replica has never reported its log end. */
  readonly behind: number | undefined
}

export interface PartitionPicture {
  readonly topic: string
  readonly partition: number
  /** -1 if there is no leader. */
  readonly leader: number
  readonly replicas: readonly ReplicaPicture[]
}

export interface ClusterPicture {
  /** The active controller; undefined during an election. */
  readonly controller: number | undefined
  readonly partitions: readonly PartitionPicture[]
  /** The brokers that have stopped responding although their processes run. Default: none. */
  readonly unresponsive?: readonly number[]
}

/** Totals over the partitions of one broker. */
export interface BrokerSums {
  readonly leads: number
  readonly replicas: number
  readonly inSync: number
  /** The total lag of its replicas, in records. */
  readonly behind: number
}

export const nothing: BrokerSums = { leads: 0, replicas: 0, inSync: 0, behind: 0 }

/** By broker id. Brokers without replicas are omitted. */
export function sumsByBroker({ partitions }: ClusterPicture): ReadonlyMap<number, BrokerSums> {
  const sums = new Map<number, BrokerSums>()
  for (const { leader, replicas } of partitions) {
    for (const { broker, isInSync, behind = 0 } of replicas) {
      const before = sums.get(broker) ?? nothing
      sums.set(broker, {
        leads: before.leads + (broker === leader ? 1 : 0),
        replicas: before.replicas + 1,
        inSync: before.inSync + (isInSync ? 1 : 0),
        behind: before.behind + behind,
      })
    }
  }
  return sums
}

/** Whether the metadata lists a leader, and every replica in the ISR. */
export function isWhole({ leader, replicas }: PartitionPicture): boolean {
  return leader >= 0 && replicas.every(({ isInSync }) => isInSync)
}
