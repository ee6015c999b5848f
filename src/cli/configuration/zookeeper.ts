/**
 * Settings that were written for a cluster under ZooKeeper. Such brokers found each other through `zookeeper.connect`. samsa ignores
 * that setting, so each of them would become a cluster of its own.
 */

import type { SettingProblem } from '../../broker/config/setting.ts'
import { sayLogLine } from '../process/log-lines.ts'
import type { GivenSettings } from './source.ts'

const CONNECT = 'zookeeper.connect'

/** A value above 1 shows that the broker expects other brokers. */
const REPLICA_COUNTS = [
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'min.insync.replicas',
]

const TO_FORM_A_CLUSTER =
  'To form one cluster, give all brokers the same controller.quorum.voters (1@HOST1:9093,2@HOST2:9093,…) and the same cluster id ' +
  '(CLUSTER_ID or --cluster-id), and add CONTROLLER://:9093 to listeners and CONTROLLER:PLAINTEXT to ' +
  'listener.security.protocol.map if those are set. On one machine, samsa up --brokers N does all of this'

/** Returns a problem if the settings show that the broker expects others. If it may be meant to run alone, logs a warning instead. */
export function checkZooKeeper(given: GivenSettings): readonly SettingProblem[] {
  const isSet = (name: string): boolean => (given[name]?.value.trim() ?? '') !== ''
  if (!isSet(CONNECT) || isSet('controller.quorum.voters')) return []
  const alone = `samsa does not use ZooKeeper, so this broker cannot find other brokers through ${CONNECT}`
  const count = REPLICA_COUNTS.find((name) => Number(given[name]?.value) > 1)
  if (count === undefined) {
    sayLogLine('warn', `${alone} and runs as a cluster of its own. ${TO_FORM_A_CLUSTER}`)
    return []
  }
  const message = `${alone}, but ${count}=${given[count]!.value.trim()} needs them. ${TO_FORM_A_CLUSTER}`
  return [{ kind: 'unsupported', setting: CONNECT, message }]
}
