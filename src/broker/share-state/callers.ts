/**
 * Group coordinators of samsa and of Apache Kafka mean different things by the same requests, and only their client ids differ.
 *
 * - samsa gives each change of a state a new epoch, so a request in an old or repeated epoch is late. It deletes a state with an
 *   initialization, and then sends DeleteShareGroupState in case the share coordinator is Apache's.
 * - Apache Kafka sets offsets within the group's epoch, and gives a new group the first epoch whatever was deleted before. It never
 *   takes a higher epoch after a refusal.
 */

export type Caller = 'samsa' | 'apache' | 'client'

export function callerOf(clientId: string | null): Caller {
  if (/^(self|node-\d+)$/.test(clientId ?? '')) return 'samsa'
  return /^Persister-client-\d+$/.test(clientId ?? '') ? 'apache' : 'client'
}
