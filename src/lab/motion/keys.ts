/** The order in which record keys get their colours. */

import type { RecordedScene } from '../recording/recorded-scene.ts'
import { isInternal } from './film/subject.ts'

/** The keys of the scene's schedule, then those of other records in the order of their first appearance. */
export function keysOf({ scene, sends, messages }: RecordedScene): readonly string[] {
  const planned = scene.producers.flatMap((producer) => producer.sends)
  const sent = messages.flatMap(({ cargo = [] }) =>
    cargo.flatMap(({ partition, records = [] }) => (isInternal(partition) ? [] : records)),
  )
  return [...new Set([...planned, ...sends, ...sent].flatMap(({ key }) => key ?? []))]
}
