/**
 * What the programs of a running scene share: the cluster's addresses, the current settings, and where to report
 * events.
 */

import type { ClientOptions } from '../../client/options.ts'
import { BROKER_PORT } from '../../sim/devices/ports.ts'
import type { Rules } from '../../sim/mutants/rules.ts'
import type { Change } from '../recording/change.ts'
import type { Delivery, SentRecord } from '../recording/recorded-scene.ts'
import type { VoterWatch } from '../recording/voter-watch.ts'
import { connectionOptionsOf } from '../scenes/client-settings.ts'
import { clusterOf, inCluster, nodesIn, type Scene, type Settings, sparesOf } from '../scenes/scene.ts'

export interface Surroundings {
  readonly scene: Scene
  /** Scene time. */
  nowUs(): number
  /** The settings that the cluster or a client would be started with now. */
  settingsOf(target: string): Settings
  /** The rules of a node or consumer that starts now. */
  rulesOf(who: string): Rules
  note(change: Change, partition?: string): void
  /** Returns the function to call when the send has an outcome. */
  noteSend(record: Omit<SentRecord, 'atUs'>): () => void
  noteDelivery(delivery: Delivery): void
  watchVoter(node: number, watch: VoterWatch): void
  /** Ends the run. */
  fail(error: unknown): void
}

export const hostNameOf = (node: number): string => `node-${node}`

/** Options for a client of the machine's own cluster, unless another is given. */
export function clientOptionsOf(
  name: string,
  { scene, settingsOf }: Surroundings,
  cluster = clusterOf(scene, name),
): ClientOptions {
  const bootstrap = nodesIn(inCluster(scene, cluster), 'broker')
    .filter((id) => !sparesOf(scene).includes(String(id)))
    .map((id) => ({ host: hostNameOf(id), port: BROKER_PORT }))
  return { ...connectionOptionsOf(settingsOf(name)), bootstrap, clientId: name }
}
