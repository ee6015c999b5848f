/**
 * Finds the high watermarks of partitions anywhere in the cluster, for one scrape. A local in-sync replica knows its own.
 * For the others, each leader gets one ListOffsets request.
 */

import type { MonitoredNode } from '../../broker/broker.ts'
import { apis } from '../../protocol/apis.ts'
import { NO_LEADER, REPLICA_ID, SPECIAL_TIMESTAMP } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'

/** How long a scrape waits for other brokers. Prometheus gives up after 10 seconds by default. */
const TIMEOUT_MS = 2000

export class HighWatermarks {
  readonly #node: MonitoredNode
  /** By `partitionKey`. */
  readonly #found = new Map<string, number>()
  /** The partitions to ask for, by leader and topic. */
  readonly #remote = new Map<number, Map<string, Set<number>>>()

  constructor(node: MonitoredNode) {
    this.#node = node
  }

  /** Notes that the partition's high watermark is needed. Returns false if there is no such partition. */
  want(topic: string, index: number): boolean {
    const { image, partitions, nodeId } = this.#node
    const state = image.topic(topic)?.partitions[index]
    if (state === undefined) return false
    if (state.leader === NO_LEADER) return true
    const replica = state.isr.includes(nodeId) ? partitions.get(topic, index) : undefined
    if (replica !== undefined) this.#found.set(partitionKey(topic, index), replica.highWatermark)
    else {
      const topics = this.#remote.get(state.leader) ?? new Map<string, Set<number>>()
      this.#remote.set(state.leader, topics.set(topic, (topics.get(topic) ?? new Set()).add(index)))
    }
    return true
  }

  /** Resolves when all leaders have responded or the time is up. */
  async askLeaders(): Promise<void> {
    let timer: NodeJS.Timeout | undefined
    // A broker that is killed or paused completes no request, not even with a timeout.
    const timeout = new Promise((resolve) => {
      timer = setTimeout(resolve, TIMEOUT_MS).unref()
    })
    await Promise.race([
      Promise.all(Array.from(this.#remote, ([leader, topics]) => this.#ask(leader, topics))),
      timeout,
    ])
    clearTimeout(timer)
  }

  get(topic: string, index: number): number | undefined {
    return this.#found.get(partitionKey(topic, index))
  }

  #ask(leader: number, wanted: ReadonlyMap<string, ReadonlySet<number>>): Promise<void> {
    const topics = Array.from(wanted, ([name, indexes]) => ({
      name,
      partitions: Array.from(indexes, (partitionIndex) => ({ partitionIndex, timestamp: SPECIAL_TIMESTAMP.latest })),
    }))
    const body = { replicaId: REPLICA_ID.consumer, topics, timeoutMs: TIMEOUT_MS }
    return new Promise((resolve) =>
      this.#node.brokers.request(leader, apis.listOffsets, body, TIMEOUT_MS, (response) => {
        for (const { name, partitions } of response?.topics ?? []) {
          for (const { partitionIndex, errorCode: code, offset } of partitions) {
            if (code === errorCode.NONE) this.#found.set(partitionKey(name, partitionIndex), offset)
          }
        }
        resolve()
      }),
    )
  }
}

function partitionKey(topic: string, index: number): string {
  return `${topic}/${index}`
}
