/**
 * Creates temporary topics in any cluster, and removes them and their groups afterwards. Nothing else is ever changed.
 *
 * Every name must have a random part: after a lost response, only that tells a topic of this run from someone else's.
 */

import type { NewTopic } from '../../client/admin.ts'
import type { Client } from '../../client/client.ts'
import type { Failure } from '../../client/outcomes.ts'
import { pause } from '../polling.ts'

export interface Resource {
  readonly kind: 'topic' | 'group'
  readonly name: string
}

const RETRY_MS = 100
const ABSENT: ReadonlySet<string> = new Set(['UNKNOWN_TOPIC_OR_PARTITION', 'GROUP_ID_NOT_FOUND'])

/** Whether the cluster's permissions or settings rule the request out. */
export function isForbidden(error: string): boolean {
  return /^((TOPIC|GROUP)_AUTHORIZATION_FAILED|TOPIC_DELETION_DISABLED|UNSUPPORTED_VERSION)$/.test(error)
}

export class OwnResources {
  /** What may exist in the cluster. */
  readonly existing = new Set<Resource>()
  readonly #client: Client

  constructor(client: Client) {
    this.#client = client
  }

  /** Returns the failure, if any. The brokers may learn of the topic a little later. */
  async createTopic(topic: NewTopic): Promise<Failure | undefined> {
    const resource = { kind: 'topic', name: topic.name } as const
    this.existing.add(resource)
    const outcome = (await this.#client.createTopics([topic]))[0]!
    if (outcome.kind !== 'failed') return undefined
    if (outcome.certainty === 'definite') this.existing.delete(resource)
    // A retry finds the topic that its first attempt has created.
    else if (outcome.error === 'TOPIC_ALREADY_EXISTS') return undefined
    return outcome
  }

  /** Takes responsibility for what another client of the run creates, and returns its name. */
  claim(kind: Resource['kind'], name: string): string {
    this.existing.add({ kind, name })
    return name
  }

  /** For a group that was never used, or that this client may not use. */
  forgetGroup(name: string): void {
    for (const each of this.existing) if (each.kind === 'group' && each.name === name) this.existing.delete(each)
  }

  /** Returns what it could not remove. It gives up when it has removed nothing for `patienceMs`, which may change meanwhile. */
  async remove(patienceMs: () => number): Promise<readonly (Resource & Pick<Failure, 'error' | 'message'>)[]> {
    let sinceMs = performance.now()
    const leftovers = [...this.existing].map(async ({ kind, name }) => {
      for (; ; await pause(RETRY_MS)) {
        const outcome =
          kind === 'group' ? await this.#client.deleteGroup(name) : (await this.#client.deleteTopics([name]))[0]!
        if (outcome.kind !== 'failed') sinceMs = performance.now()
        if (outcome.kind !== 'failed' || ABSENT.has(outcome.error)) return []
        if (isForbidden(outcome.error) || performance.now() - sinceMs > patienceMs())
          return [{ ...outcome, kind, name }]
      }
    })
    const left = await Promise.all(leftovers)
    this.existing.clear()
    return left.flat()
  }
}
