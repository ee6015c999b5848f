/**
 * Tells the heartbeat topics of mirrors from users' topics with such a name, for example `devices.heartbeats`. The first
 * record decides. A user's topic is copied like any other, and the mirror writes no heartbeats into it.
 */

import type { TopicDescription } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import { rangeOf, readRange } from './read-range.ts'
import { isHeartbeat } from './records.ts'
import { checkpointsTopic, HEARTBEATS } from './topic-names.ts'

/** The heartbeat topics of one cluster. */
export class HeartbeatTopics {
  readonly #client: Client
  /** By name and topic id, for topics in which a record was found. */
  #verdicts = new Map<string, boolean>()

  constructor(client: Client) {
    this.#client = client
  }

  /** The names of the heartbeat topics among all topics of the cluster. @throws {MirrorError} */
  async among(topics: ReadonlyMap<string, TopicDescription>): Promise<ReadonlySet<string>> {
    const verdicts = new Map<string, boolean>()
    const names = new Set<string>()
    for (const { name, topicId, partitions } of topics.values()) {
      if (name !== HEARTBEATS && !name.endsWith(`.${HEARTBEATS}`)) continue
      const key = `${name}/${topicId}`
      const verdict = this.#verdicts.get(key) ?? (await this.#startsWithHeartbeat(name, partitions.length))
      if (verdict !== undefined) verdicts.set(key, verdict)
      // An empty topic is judged by its name: a mirror creates its checkpoint topic before it copies heartbeats.
      if (verdict ?? (name === HEARTBEATS || topics.has(checkpointsTopic(name.split('.')[0]!)))) names.add(name)
    }
    this.#verdicts = verdicts
    return names
  }

  /** Returns undefined if the topic is empty. */
  async #startsWithHeartbeat(topic: string, partitions: number): Promise<boolean | undefined> {
    for (let partition = 0; partition < partitions; partition++) {
      const range = await rangeOf(this.#client, { topic, partition })
      for await (const record of readRange(this.#client, range)) return isHeartbeat(record)
    }
    return undefined
  }
}
