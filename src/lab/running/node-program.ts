/** Runs the unchanged broker or controller in a scene, with the scene's bugs enabled. */

import { Broker } from '../../broker/broker.ts'
import { BROKER_PORT, CONTROLLER_PORT } from '../../sim/devices/ports.ts'
import { rulesWith } from '../../sim/mutants/mutant.ts'
import { mutantNamed } from '../../sim/mutants/table.ts'
import { voterWatch } from '../recording/voter-watch.ts'
import { CLUSTER, inCluster, nodesIn, type SceneNode } from '../scenes/scene.ts'
import type { Program } from './process.ts'
import { hostNameOf, type Surroundings } from './surroundings.ts'

const CLUSTER_IDS = ['c2ltdWxhdGVkLWNsdXN0ZQ', 'c2Vjb25kLWNsdXN0ZXItMg'] as const

export function nodeProgram(
  { id, roles, cluster }: SceneNode,
  { scene, settingsOf, rulesOf, note, watchVoter }: Surroundings,
): Program {
  const host = hostNameOf(id)
  const voters = nodesIn(inCluster(scene, cluster), 'controller').map(
    (voter) => `${voter}@${hostNameOf(voter)}:${CONTROLLER_PORT}`,
  )
  return {
    main: async ({ world, serve }) => {
      const broker = await Broker.start(world, {
        listen: { host, port: BROKER_PORT },
        controllerListen: { host, port: CONTROLLER_PORT },
        clusterId: CLUSTER_IDS[cluster === scene.nodes[0]!.cluster ? 0 : 1],
        // No scene wipes the disk of a controller.
        isNewNode: true,
        rules: scene.mutants.reduce((rules, name) => rulesWith(mutantNamed(name)!, rules), rulesOf(String(id))),
        watchQuorum: (stateNow, logNow) => {
          if (voters.length > 1 && roles.includes('controller'))
            watchVoter(id, voterWatch(stateNow, logNow, world.clock))
        },
        settings: {
          ...settingsOf(CLUSTER),
          'node.id': String(id),
          'process.roles': roles.join(','),
          'controller.quorum.voters': voters.join(','),
          // A scene writes little, and a small reserve is quicker to simulate.
          'internal.disk.reserve.bytes': '16384',
        },
      })
      await serve()
      await broker.stop()
    },
    onEnded: () => note({ kind: 'node', node: id, state: 'down' }),
  }
}
