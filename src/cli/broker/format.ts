/**
 * `samsa format`, `samsa info` and `samsa random-uuid`, the equivalents of Kafka's storage tool. `samsa up` formats an
 * empty directory itself; these commands prepare the nodes of a cluster in advance, or start a cluster at chosen
 * feature levels. `samsa drop-setting` repairs a node that its dynamic settings have made unreachable.
 */

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { BrokerSettings, meantSetting } from '../../broker/config/broker-settings.ts'
import { clusterPlace } from '../../broker/config/cluster-settings.ts'
import { catalogSetting } from '../../broker/config/setting-catalog.ts'
import {
  chosenLevels,
  directoryInfo,
  dropAtNextStart,
  FeatureChoiceError,
  type FormatOptions as Formatting,
  formatDirectory,
  randomUuid,
} from '../../broker/format.ts'
import { DirectoryError } from '../../broker/log/directory/meta-properties.ts'
import type { Uuid } from '../../protocol/uuid.ts'
import { createRealWorld, type RealWorld } from '../../real/world.ts'
import { caught } from '../../world/caught.ts'
import { DiskError } from '../../world/disk.ts'
import { messageOf } from '../../world/message-of.ts'
import { operatingFailure, wrongUsage } from '../command-error.ts'
import { configured } from '../configuration/configured.ts'
import { ExitCode } from '../exit-codes.ts'
import { initialVotersOf, type QuorumFlags } from './quorum-options.ts'
import { scramUsers } from './scram-option.ts'

/** The options that identify a node. They override the file, as in `samsa up`. */
export interface NodeFlags {
  /** The path of a `server.properties`. */
  readonly config?: string
  readonly dir?: string
  readonly nodeId?: number
}

export interface FormatFlags extends NodeFlags, QuorumFlags {
  readonly clusterId: string
  /** A Kafka release, such as 4.0, that stands for its metadata.version. */
  readonly releaseVersion?: string
  readonly feature: ReadonlyMap<string, number>
  /** Credentials in the syntax of `scram-option.ts`. */
  readonly addScram?: readonly string[]
  readonly ignoreFormatted: boolean
}

/** Formats a directory, and prints the outcome. */
export async function format(flags: FormatFlags): Promise<ExitCode> {
  const { clusterId, ignoreFormatted } = flags
  const { dir, settings, place } = nodeOf(flags)
  const initialVoters = initialVotersOf(flags, settings, place, newId)
  const { nodeId } = place
  const levels = levelsOf(flags, initialVoters !== undefined)
  const formatting: Formatting = {
    clusterId,
    nodeId,
    levels,
    initialVoters: initialVoters ?? [],
    ignoreFormatted,
    scramUsers: scramUsers(flags.addScram ?? []),
  }
  const outcome = await within(dir, (world) => formatDirectory(world, formatting))
  const names = [...levels].map(([name, level]) => `${name}=${level}`).join(', ')
  const quorum = initialVoters === undefined ? '' : ', for a dynamic quorum'
  process.stdout.write(
    outcome === 'formatted'
      ? `Formatted ${resolve(dir)} for node ${nodeId} of cluster ${clusterId} with ${names}${quorum}.\n`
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

/** Notes dynamic settings in a stopped node's directory, so that it deletes them at its next start. */
export async function dropSetting(names: readonly string[], allBrokers: boolean, flags: NodeFlags): Promise<ExitCode> {
  for (const name of names) {
    // The value may be a secret.
    if (name.includes('=')) throw wrongUsage(`give only the name ${name.split('=')[0]}, without a value`)
    if (catalogSetting(name) !== undefined) continue
    const meant = meantSetting(name)
    throw wrongUsage(`unknown setting ${name}${meant === undefined ? '' : `; did you mean ${meant}?`}`)
  }
  const { dir } = nodeOf(flags)
  const dropped = allBrokers ? { own: [], allBrokers: names } : { own: names, allBrokers: [] }
  const meta = existsSync(dir) ? await within(dir, (world) => dropAtNextStart(world, dropped)) : undefined
  if (meta === undefined)
    throw operatingFailure(
      `${resolve(dir)} is not the data directory of a node; name one with --dir DIR or --config FILE`,
    )
  const whose = allBrokers ? 'the default for all brokers' : 'its own dynamic value'
  process.stdout.write(`At its next start, node ${meta.nodeId} deletes ${whose} of ${names.join(', ')}.\n`)
  return ExitCode.ok
}

/** The node that `samsa up` would start with the same options. @throws {CommandError} if the settings are invalid. */
function nodeOf({ config, dir, nodeId }: NodeFlags) {
  const typed = { config, dir, nodeId }
  const given = Object.fromEntries(Object.entries(typed).filter(([, value]) => value !== undefined))
  // The JAAS file may be given only when the node starts.
  const options = configured({ ...given, set: {} }, process.env, { checksSasl: false })
  const settings = new BrokerSettings(options.set)
  return { dir: options.dir, settings, place: clusterPlace(settings) }
}

/** Prints an id for a new cluster or directory. */
export function printRandomUuid(): ExitCode {
  process.stdout.write(`${newId()}\n`)
  return ExitCode.ok
}

function newId(): Uuid {
  const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
  const id = randomUuid(world)
  world.close()
  return id
}

function levelsOf({ releaseVersion, feature }: FormatFlags, isDynamic: boolean): ReadonlyMap<string, number> {
  const levels = caught(FeatureChoiceError, () => chosenLevels(releaseVersion, feature, isDynamic))
  if (levels instanceof FeatureChoiceError) throw wrongUsage(levels.message)
  return levels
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
