/** Why a broker setting cannot have a value at runtime. `current-listeners.ts` checks the listeners and their stores. */

import type { BrokerSettings } from './broker-settings.ts'
import { kafkaConflicts } from './kafka-conflicts.ts'
import { generalName } from './per-listener.ts'
import { parseAsked } from './setting.ts'
import { catalogSetting, settingCatalog } from './setting-catalog.ts'
import { whyRefused } from './unserved-settings.ts'
import { LISTENER_LIMITS, STORE_SETTINGS, THREAD_COUNTS, updateMode } from './update-modes.ts'

/** Checks what does not depend on a node. As in Kafka, an unknown name is valid, because it may be a plugin's. */
export function dynamicValueProblem(name: string, text: string, isOfCluster: boolean): string | undefined {
  if (settingCatalog.has(name) && updateMode(name) === 'read-only')
    return `Cannot update these configs dynamically: [${name}]`
  if (STORE_SETTINGS.includes(name))
    return `${name} changes at runtime only for one listener. Set listener.name.LISTENER.${name}.`
  const general = generalName(name)
  const needsBroker = general === name ? updateMode(name) === 'per-broker' : !LISTENER_LIMITS.includes(general)
  if (isOfCluster && needsBroker) return `${name} cannot be set for the whole cluster. Name a broker.`
  const setting = catalogSetting(name)
  const parsed = setting && parseAsked(setting, text)
  return parsed?.ok === false ? parsed.problem : whyRefused(name, text)
}

const OFFSET_MAP_BYTES_MIN = 1_048_577

/** Checks a node's settings after a change of `names` against those before it. A conflict that it had before is no reason. */
export function transitionProblem(
  now: BrokerSettings,
  next: BrokerSettings,
  names: readonly string[],
): string | undefined {
  for (const name of names.filter((each) => THREAD_COUNTS.includes(generalName(each)))) {
    const from = threadCount(now, name)
    const to = threadCount(next, name)
    if (to < Math.floor(from / 2) || to > from * 2)
      return `${name} cannot go from ${from} to ${to} at once. One change may at most halve or double it.`
  }
  const known = conflictsOf(now)
  return conflictsOf(next).find((conflict) => !known.includes(conflict))
}

function threadCount(settings: BrokerSettings, name: string): number {
  return Number(settings.texts([name, generalName(name)])[0]?.text.trim() || catalogSetting(name)!.default)
}

function conflictsOf(settings: BrokerSettings): readonly string[] {
  const conflicts = [...kafkaConflicts(settings)]
  if (settings.value('max.connections.per.ip') === 0 && settings.value('max.connections.per.ip.overrides') === '')
    conflicts.push('max.connections.per.ip=0 would refuse every client. Set max.connections.per.ip.overrides too.')
  if (settings.value('log.cleaner.dedupe.buffer.size') < OFFSET_MAP_BYTES_MIN * settings.value('log.cleaner.threads'))
    conflicts.push('log.cleaner.dedupe.buffer.size must be more than 1 MiB for each of log.cleaner.threads.')
  return conflicts
}
