/**
 * `samsa format`, `samsa info` and `samsa random-uuid`, the equivalents of Kafka's storage tool. `samsa up` formats an
 * empty directory itself; these commands prepare the nodes of a cluster in advance, or start a cluster at chosen
 * feature levels.
 */

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { BrokerSettings } from '../../broker/config/broker-settings.ts'
import { type ClusterPlace, clusterPlace } from '../../broker/config/cluster-settings.ts'
import {
  chosenLevels,
  directoryInfo,
  FeatureChoiceError,
  type FormatOptions as Formatting,
  formatDirectory,
  randomUuid,
} from '../../broker/format.ts'
import { DirectoryError } from '../../broker/log/directory/meta-properties.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { DiskError } from '../../world/disk.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { configured } from '../configuration/configured.ts'
import { ExitCode } from '../exit-codes.ts'
import { scramUsers } from './scram-option.ts'

/** The options that identify a node. They override the file, as in `samsa up`. */
export interface NodeFlags {
  /** The path of a `server.properties`. */
  readonly config?: string
  readonly dir?: string
  readonly nodeId?: number
}

export interface FormatFlags extends NodeFlags {
  readonly clusterId: string
  /** Whether the node must be the only controller of its cluster. */
  readonly standalone?: boolean
  /** A Kafka release, such as 4.0, that stands for its metadata.version. */
  readonly releaseVersion?: string
  readonly feature: ReadonlyMap<string, number>
  /** Credentials in the syntax of `scram-option.ts`. */
  readonly addScram?: readonly string[]
  readonly ignoreFormatted: boolean
}

/** Formats a directory, and prints the outcome. */
export async function format(flags: FormatFlags): Promise<ExitCode> {
  const { clusterId, standalone, releaseVersion, feature, ignoreFormatted } = flags
  const { dir, place } = nodeOf(flags)
  if (standalone === true) checkStandalone(place)
  const { nodeId } = place
  const levels = levelsOf(releaseVersion, feature)
  const formatting: Formatting = {
    clusterId,
    nodeId,
    levels,
    ignoreFormatted,
    scramUsers: scramUsers(flags.addScram ?? []),
  }
  const outcome = await within(dir, (world) => formatDirectory(world, formatting))
  const names = [...levels].map(([name, level]) => `${name}=${level}`).join(', ')
  process.stdout.write(
    outcome === 'formatted'
      ? `Formatted ${resolve(dir)} for node ${nodeId} of cluster ${clusterId} with ${names}.\n`
      : 'All of the log directories are already formatted.\n',
  )
  return ExitCode.ok
}

/** Prints the node and cluster of a directory without changing it. */
export async function info(flags: NodeFlags): Promise<ExitCode> {
  const { dir } = nodeOf(flags)
  // Creating a world would create the directory.
  const found = existsSync(dir) ? await within(dir, directoryInfo) : undefined
  if (found === undefined) {
    process.stdout.write(
      `Found log directory:\n  ${resolve(dir)}\n\nFound problem:\n  ${resolve(dir)} is not formatted.\n`,
    )
    return ExitCode.failed
  }
  const { clusterId, directoryId, nodeId } = found
  const properties = `{cluster.id=${clusterId}, directory.id=${directoryId}, node.id=${nodeId}, version=1}`
  process.stdout.write(`Found log directory:\n  ${resolve(dir)}\n\nFound metadata: ${properties}\n`)
  return ExitCode.ok
}

/** The node that `samsa up` would start with the same options. @throws {CommandError} if the settings are invalid. */
function nodeOf({ config, dir, nodeId }: NodeFlags): { readonly dir: string; readonly place: ClusterPlace } {
  const typed = { config, dir, nodeId }
  const given = Object.fromEntries(Object.entries(typed).filter(([, value]) => value !== undefined))
  // The JAAS file may be given only when the node starts.
  const options = configured({ ...given, set: {} }, process.env, { checksSasl: false })
  return { dir: options.dir, place: clusterPlace(new BrokerSettings(options.set)) }
}

/** The voters are static: those in `controller.quorum.voters`, or only this node if that is not set. */
function checkStandalone({ nodeId, isController, voters }: ClusterPlace): void {
  if (isController && voters.size === 1) return
  const ids = [...voters.keys()].join(', ')
  throw wrongUsage(
    `--standalone is for a node that is the only controller, but controller.quorum.voters of node ${nodeId} lists ${ids}; remove --standalone`,
  )
}

/** Prints an id for a new cluster. */
export function printRandomUuid(): ExitCode {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  process.stdout.write(`${randomUuid(world)}\n`)
  world.close()
  return ExitCode.ok
}

function levelsOf(release: string | undefined, features: ReadonlyMap<string, number>): ReadonlyMap<string, number> {
  try {
    return chosenLevels(release, features)
  } catch (error) {
    if (error instanceof FeatureChoiceError) throw wrongUsage(error.message)
    throw error
  }
}

async function within<T>(dir: string, act: (world: RealWorld) => Promise<T>): Promise<T> {
  let world: RealWorld | undefined
  try {
    world = createRealWorld({ directory: dir, onHalt: () => undefined })
    return await act(world)
  } catch (error) {
    if (error instanceof DirectoryError || error instanceof DiskError) {
      // The message of a `DirectoryError` already includes advice.
      const advice = error instanceof DiskError ? '; choose another with --dir DIR' : ''
      throw operatingFailure(`cannot use the directory ${dir}: ${messageOf(error)}${advice}`, error)
    }
    throw error
  } finally {
    world?.close()
  }
}
