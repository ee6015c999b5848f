/** Adds the topic that was probably meant to an error about a topic that does not exist. */

import { ClusterError } from '../cluster-error.ts'
import { suggestion } from '../cluster-status.ts'
import type { ClusterView } from '../cluster-view.ts'

/** The end of an error message, or an empty string if no topic has a similar name. */
export function suggestTopic({ brokers }: ClusterView, topic: string): string {
  const names = brokers.flatMap(({ image }) => Array.from(image?.topics() ?? [], ({ name }) => name))
  return suggestion(topic, names)
}

/** Adds the suggestion to the error if reading the topic fails. */
export async function suggestingTopic<T>(cluster: ClusterView, topic: string, reading: Promise<T>): Promise<T> {
  try {
    return await reading
  } catch (error) {
    if (error instanceof ClusterError) throw new ClusterError(error.message + suggestTopic(cluster, topic))
    throw error
  }
}
