/**
 * Separates the partitions of a fetch that its sender may read from the others. All partitions of a session are checked on every
 * request, including those that the request does not list. A fetch that already waits is not checked again, as in Kafka.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Access } from '../authorization/access.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { FetchTarget } from './fetch-sessions.ts'
import { type Fetched, failed } from './fetched.ts'

export interface AuthorizedTargets {
  readonly allowed: readonly FetchTarget[]
  /** The results of the other targets. They do not end the wait of the allowed ones. */
  readonly denied: readonly Fetched[]
}

interface Fetcher {
  readonly access: Access<'Topic:Read' | 'Cluster:ClusterAction'>
  readonly isFollower: boolean
  readonly usesTopicIds: boolean
}

/** A follower needs ClusterAction and nothing else, because it reads uncommitted records and moves the high watermark. */
export function authorizedTargets(
  image: MetadataImage,
  { access, isFollower, usesTopicIds }: Fetcher,
  targets: readonly FetchTarget[],
): AuthorizedTargets {
  if (isFollower) {
    if (access.allows('Cluster:ClusterAction', CLUSTER_NAME)) return { allowed: targets, denied: [] }
    return { allowed: [], denied: targets.map((target) => failed(target, errorCode.TOPIC_AUTHORIZATION_FAILED)) }
  }
  const allowed: FetchTarget[] = []
  const denied: Fetched[] = []
  const isReadable = new Map<string, boolean>()
  for (const target of targets) {
    const name = usesTopicIds ? image.topicById(target.topicId)?.name : target.topic
    // The id could become known while other partitions are read, and its topic would then be read unchecked.
    if (name === undefined) {
      denied.push(failed(target, errorCode.UNKNOWN_TOPIC_ID))
      continue
    }
    if (!isReadable.has(name)) isReadable.set(name, access.allows('Topic:Read', name))
    if (isReadable.get(name)) allowed.push(target)
    else denied.push(failed(target, errorCode.TOPIC_AUTHORIZATION_FAILED))
  }
  return { allowed, denied }
}
