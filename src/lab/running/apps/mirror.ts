/** The unchanged mirror as an app. It runs beside its target cluster, and copies the first topic and all groups' offsets. */

import { Client } from '../../../client/client.ts'
import type { CommittedOffset } from '../../../client/group/committed-offsets.ts'
import { Mirror } from '../../../services/mirror/mirror.ts'
import { failureOf } from '../../../services/mirror/mirror-error.ts'
import { mirrorRules } from '../../../services/mirror/rules.ts'
import { mirrorDefaults } from '../../../services/mirror/settings.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import type { SceneApp } from '../../scenes/app.ts'
import { SYNC_OFFSETS } from '../../scenes/app-settings.ts'
import { partitionName, TOPIC } from '../../scenes/scene.ts'
import { clientOptionsOf, type Surroundings } from '../surroundings.ts'
import type { App } from './app.ts'

const CHECKPOINT_EVERY_MS = 3000
const RETRY_MS = 500

export function mirrorApp({ name, cluster }: SceneApp, around: Surroundings): App {
  const source = around.scene.nodes[0]!.cluster!

  /** Reports the translated offsets that the mirror commits. */
  class Target extends Client {
    override async setCommittedOffsets(group: string, offsets: readonly CommittedOffset[]) {
      const outcome = await super.setCommittedOffsets(group, offsets)
      for (const { topic, partition, offset } of outcome.kind === 'ok' ? offsets : []) {
        around.note({ kind: 'position', client: name, group, offset }, partitionName(partition, topic))
      }
      return outcome
    }
  }

  function mirrorIn(world: World, clients: { source: Client; target: Client }): Mirror {
    const settings = {
      ...mirrorDefaults,
      sourceAlias: source,
      targetAlias: cluster!,
      topics: TOPIC,
      syncGroups: around.settingsOf(name)[SYNC_OFFSETS] === 'true',
      checkpointIntervalMs: CHECKPOINT_EVERY_MS,
      heartbeatIntervalMs: 0,
    }
    return new Mirror({ world, ...clients, settings, rules: mirrorRules, log: () => undefined })
  }

  return {
    async main({ world, serve }) {
      const clients = {
        source: new Client(world, clientOptionsOf(name, around, source)),
        target: new Target(world, clientOptionsOf(name, around)),
      }
      for (; ; await sleep(world, RETRY_MS)) {
        const mirror = mirrorIn(world, clients)
        if ((await failureOf(mirror.start())) !== undefined) continue
        mirror.failed.catch(around.fail)
        // The scene begins when the mirror serves, and its copier should be fetching by then.
        await sleep(world, RETRY_MS)
        await serve()
        return void (await failureOf(mirror.stop()))
      }
    },
  }
}
