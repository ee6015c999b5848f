/** Mirrors between the two clusters of a run: their nodes, their users (`users.ts`) and their judge (`judge.ts`). */

import { Mirror } from '../../../mirror/mirror.ts'
import { failureOf } from '../../../mirror/mirror-error.ts'
import { type MirrorSettings, mirrorDefaults } from '../../../mirror/settings.ts'
import { apis } from '../../../protocol/apis.ts'
import { wrong } from '../../checks/checks.ts'
import type { ClusterIndex, Machine, ServiceKind, Stage } from '../program.ts'
import { MirrorJudge } from './final-check.ts'
import { ALIASES, GROUP, generateMirror, homeOf, operationKinds, settingChecks, TOPICS } from './plan.ts'
import { Users } from './users.ts'

export const mirrorService: ServiceKind = {
  name: 'mirror',
  slot: 2,
  needsSecondCluster: true,
  operationKinds,
  settings: settingChecks,
  asks: [apis.produce, apis.produce, apis.produce, apis.fetch, apis.listOffsets, apis.offsetFetch, apis.offsetCommit],
  generate: generateMirror,
  problem({ nodes, topics }, at) {
    if (!['1', '1,0'].includes(nodes.map(homeOf).join())) {
      return wrong(nodes, [...at, 'nodes'], 'west-mirror, or west-mirror and east-mirror')
    }
    return topics[0]?.name === TOPICS[0] ? undefined : wrong(topics[0]?.name, [...at, 'topics', 0, 'name'], TOPICS[0])
  },
  start(stage) {
    const mirrors = stage.planned.nodes.map((node) => settingsOf(stage, homeOf(node)))
    const users = new Users(stage, mirrors[0]!)
    const judge = new MirrorJudge(stage, mirrors, users.processed)
    return {
      homeOf,
      run: (node) => runMirror(stage, node),
      act: (user, operations) => users.act(user, operations),
      onAppended: (cluster, partition, batch) => judge.onAppended(cluster, partition, batch),
      finish: (machine) => judge.finish(machine),
    }
  },
}

function settingsOf({ planned }: Stage, target: ClusterIndex): MirrorSettings {
  return {
    ...mirrorDefaults,
    ...planned.settings,
    sourceAlias: ALIASES[1 - target]!,
    targetAlias: ALIASES[target],
    syncGroups: true,
    failback: target === 0,
    // Copies match too, so that only the mirror's own rules keep records from going round.
    topics: `.*(${TOPICS.join('|')})`,
    groups: GROUP,
  }
}

async function runMirror(stage: Stage, node: Machine): Promise<void> {
  const home = homeOf(node.name)
  const mirror = new Mirror({
    world: node.world,
    source: node.client(home === 0 ? 1 : 0),
    target: node.client(home),
    settings: settingsOf(stage, home),
    rules: stage.rules.mirror,
    log: (_level, message) => node.say(message),
  })
  const failure = await failureOf(mirror.start())
  if (failure === undefined) await mirror.failed
  else node.say(`cannot start: ${failure.message}`)
}
