/**
 * The data directories of a cluster on one machine: `broker-1`, `broker-2` and so on, inside one directory.
 *
 * All of them are created before the first broker starts, so their number records the size of the cluster. A start with
 * another size is refused, because its quorum could elect a node that lacks what the old quorum committed.
 */

import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { META_PROPERTIES } from '../../broker/log/directory/file-names.ts'
import { makeDirectories } from '../../real/make-directories.ts'
import { messageOf } from '../../world/message-of.ts'
import { ClusterError } from '../cluster-error.ts'

/**
 * Returns the directories of brokers 1 to `count`, and creates the missing ones. @throws {ClusterError} if the
 * directory holds other data
 */
export function clusterDirectories(directory: string, count: number): readonly string[] {
  const ids = Array.from({ length: count }, (_, index) => index + 1)
  try {
    makeDirectories(directory, '')
    if (existsSync(join(directory, META_PROPERTIES))) {
      throw new ClusterError(`${directory} holds the data of a single broker; choose another directory for a cluster`)
    }
    const found = brokersIn(directory)
    if (found.length > 0 && found.join() !== ids.join()) {
      const there = `${directory} holds ${found.length === 1 ? 'broker' : 'the brokers'} ${found.join(', ')} of a cluster`
      throw new ClusterError(
        `${there}, and ${count} were asked for; start as many as it has, or choose another directory`,
      )
    }
    return ids.map((id) => {
      const name = `broker-${id}`
      makeDirectories(join(directory, name), name)
      return join(directory, name)
    })
  } catch (error) {
    if (error instanceof ClusterError) throw error
    throw new ClusterError(`the directory ${directory} cannot be used: ${messageOf(error)}; choose another`, {
      cause: error,
    })
  }
}

/** The ids of the brokers that have a directory here, in ascending order. */
function brokersIn(directory: string): readonly number[] {
  const ids = readdirSync(directory).flatMap((name) => /^broker-([1-9]\d{0,8})$/.exec(name)?.[1] ?? [])
  return ids.map(Number).sort((a, b) => a - b)
}
