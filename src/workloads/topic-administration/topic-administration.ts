/**
 * The workload *topic administration*. Several administrators create, delete, configure and list topics through any
 * node. No records are written, because the workload checks the cluster's metadata.
 *
 * Operations: `create-topic` (with `count` partitions, and the settings at index `partition`), `delete-topic`,
 * `set-config` (sets the setting at index `partition` to a value that no other operation uses), `list-topics`. Oracles:
 * `administration-count.ts`, and the checker's `lost-topic`.
 */

import { Actor } from '../actor/actor.ts'
import type { ActorSession, PlannedOperation, Workload } from '../workload.ts'
import { UnknownOperationKind, WorkloadStuck } from '../workload-errors.ts'
import { miscountedTopics } from './administration-count.ts'
import { changedSettings, planAdministration, settingsAtFirst } from './plan.ts'

const name = 'topic-administration'
/** The time limit of the final read, and the pause between two attempts, in milliseconds. */
const readAllMsMax = 120_000
const pauseMs = 200
/** The first value of a setting. It is above the minimum of every setting. */
const firstValue = 1_000_000

export const topicAdministration: Workload = {
  name,
  summary: 'Administrators create, delete and configure topics through any node; every acknowledged change must last.',
  operationKinds: ['create-topic', 'delete-topic', 'set-config', 'list-topics'],
  // Administrators work on any name, and the partition number selects a setting.
  usesAnyTopic: true,
  writesRecords: false,
  generate: planAdministration,
  act: async (session, operations) => {
    const actor = new Actor(session)
    for (const operation of operations) await perform(actor, operation)
  },
  readAll: readTopics,
  judge: (operations, _removals, copies) => miscountedTopics(operations, copies),
}

async function perform(actor: Actor, { id, atMs, kind, topic, partition, count }: PlannedOperation): Promise<void> {
  await actor.until(atMs)
  if (kind === 'create-topic')
    await actor.createTopic({ topic, partitions: count }, settingsAtFirst[partition % settingsAtFirst.length]!)
  else if (kind === 'delete-topic') await actor.deleteTopic(topic)
  else if (kind === 'set-config') {
    const setting = changedSettings[partition % changedSettings.length]!
    await actor.setConfig({ topic, setting, text: String(firstValue + id) })
  } else if (kind === 'list-topics') await actor.listTopics()
  else throw new UnknownOperationKind(name, kind)
}

/** Lists all topics, describes the settings of those that were configured, and lists all topics again. */
async function readTopics(session: ActorSession): Promise<void> {
  const actor = new Actor(session)
  const deadlineUs = session.world.clock.monotonicUs() + readAllMsMax * 1000
  const insist = async <T>(what: string, attempt: () => Promise<T | undefined>): Promise<T> => {
    for (;;) {
      const value = await attempt()
      if (value !== undefined) return value
      if (session.world.clock.monotonicUs() > deadlineUs) {
        throw new WorkloadStuck(`${what} within ${readAllMsMax} ms, although all faults are healed.`)
      }
      await actor.pause(pauseMs)
    }
  }
  const listed = await insist('The topics could not be listed', () => actor.listTopics())
  const configured = configuredTopics(session)
  const shown = listed.map(({ topic }) => topic).filter((topic) => configured.has(topic))
  if (shown.length > 0) {
    await insist('The settings of topics could not be read', () => actor.describeConfigs(shown, changedSettings))
  }
  await insist('The topics could not be listed', () => actor.listTopics())
}

/** Topics that a client tried to configure. */
function configuredTopics({ history }: ActorSession): ReadonlySet<string> {
  return new Set(history.operations.flatMap((each) => (each.f === 'set-config' ? [each.value.topic] : [])))
}
