/** Everything that is wrong with the settings of a node, so that one failed start reports all of it. */

import { BrokerSettings } from './broker-settings.ts'
import { clusterPlace, placeProblems } from './cluster-settings.ts'
import { nodeSasl } from './sasl/node-sasl.ts'
import { causesFirst, type SettingProblem } from './setting.ts'

/** The settings that give a node its id, its roles, its listeners and its quorum. */
export const PLACE_SETTINGS: readonly string[] = [
  ...['node.id', 'broker.id', 'process.roles', 'controller.quorum.voters', 'controller.quorum.bootstrap.servers'],
  ...['listeners', 'advertised.listeners', 'listener.security.protocol.map'],
  ...['controller.listener.names', 'inter.broker.listener.name'],
]

/**
 * Returns the problems of single settings. With `checksPlace` it adds the conflicts among roles, listeners and voters, and if there are
 * none, the problems of the listeners' SASL settings, unless `checksSasl` is false.
 */
export function settingProblems(
  set: Readonly<Record<string, string>>,
  { checksPlace, checksSasl = true }: { readonly checksPlace: boolean; readonly checksSasl?: boolean },
): readonly SettingProblem[] {
  const problems: SettingProblem[] = []
  const settings = new BrokerSettings(set, (problem) => problems.push(problem))
  // An invalid id or role falls back to its default, which would conflict with settings that are correct.
  const isPlaceKnown = !problems.some(({ setting = '' }) => PLACE_SETTINGS.includes(setting))
  if (!checksPlace || !isPlaceKnown) return causesFirst(problems)
  const ofPlace = placeProblems(settings)
  if (checksSasl && ofPlace.length === 0)
    nodeSasl(settings, clusterPlace(settings), (problem) => problems.push(problem))
  return causesFirst([...problems, ...ofPlace])
}
