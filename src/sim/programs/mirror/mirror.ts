/** Mirrors between the two clusters of a run: their processes, their users (`users.ts`) and the checks (`final-check.ts`). */

import { apis } from '../../../protocol/apis.ts'
import { Mirror } from '../../../services/mirror/mirror.ts'
import { failureOf } from '../../../services/mirror/mirror-error.ts'
import { type MirrorSettings, mirrorDefaults } from '../../../services/mirror/settings.ts'
import { wrong } from '../../../world/problem.ts'
import { actorProcesses } from '../actors.ts'
import { notingExpiries } from '../one-producer-id.ts'
import type { ClusterIndex, Machine, ProgramContext, Service } from '../program.ts'
import { checkpointsFollowRecords } from './checkpoints-follow-records.ts'
import { committedCopies } from './committed-copies.ts'
import { mirrorFencesPredecessors } from './fences-predecessors.ts'
import { MirrorCheck } from './final-check.ts'
import { ALIASES, GROUP, generateMirror, homeOf, operationKinds, settingChecks, TOPICS } from './plan.ts'
import { Users } from './users.ts'

export const mirrorService: Service = {
  name: 'mirror',
  slot: 2,
  needs: { records: true, durableCluster: true, secondCluster: true },
  operationKinds,
  settings: settingChecks,
  apis: [apis.produce, apis.produce, apis.produce, apis.fetch, apis.listOffsets, apis.offsetFetch, apis.offsetCommit],
  generate: generateMirror,
  problem({ nodes, topics }, at) {
    if (!['1', '1,0'].includes(nodes.map(homeOf).join())) {
      return wrong(nodes.join(', '), [...at, 'nodes'], 'west-mirror, or west-mirror and east-mirror')
    }
    return topics[0]?.name === TOPICS[0] ? undefined : wrong(topics[0]?.name, [...at, 'topics', 0, 'name'], TOPICS[0])
  },
  start(context) {
    const mirrors = context.planned.nodes.map((node) => settingsOf(context, homeOf(node)))
    const users = new Users(context, mirrors[0]!)
    const check = new MirrorCheck(context, mirrors, users.processed)
    const main = (machine: Machine) => runMirror(context, machine)
    const processes = [
      ...context.planned.nodes.map((name) => ({ name, restart: 'always', main }) as const),
      ...actorProcesses(context.planned.operations, (machine, own) => users.act(machine, own)),
    ]
    return {
      processes: processes.map((process) => ({ ...process, cluster: homeOf(process.name) })),
      invariants: [
        checkpointsFollowRecords,
        notingExpiries(mirrorFencesPredecessors, check.expiries),
        ...committedCopies(context, mirrors),
      ],
      finalCheck: { name: 'mirror-judge', main: (machine) => check.run(machine) },
    }
  },
}

function settingsOf({ planned }: ProgramContext, target: ClusterIndex): MirrorSettings {
  return {
    ...mirrorDefaults,
    ...planned.settings,
    sourceAlias: ALIASES[1 - target]!,
    targetAlias: ALIASES[target],
    syncGroups: true,
    failback: target === 0,
    // Copies match too, so that only the mirror's own rules prevent loops.
    topics: `.*(${TOPICS.join('|')})`,
    groups: GROUP,
  }
}

async function runMirror(context: ProgramContext, node: Machine): Promise<void> {
  const home = homeOf(node.name)
  const mirror = new Mirror({
    world: node.world,
    source: node.client(home === 0 ? 1 : 0),
    target: node.client(home),
    settings: settingsOf(context, home),
    rules: context.rules.mirror,
    log: (_level, message) => node.log(message),
  })
  const failure = await failureOf(mirror.start())
  if (failure === undefined) await mirror.failed
  else node.log(`cannot start: ${failure.message}`)
}
