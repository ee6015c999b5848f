/** Why a broker setting cannot have a value at runtime. `current-listeners.ts` checks the listeners and their stores. */

import type { BrokerSettingName } from './broker-setting-table.ts'
import { type BrokerSettings, brokerSetting } from './broker-settings.ts'
import { kafkaConflicts } from './kafka-conflicts.ts'
import { generalName } from './per-listener.ts'
import { parseAsked, type Setting } from './setting.ts'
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
  if (parsed?.ok === false) return parsed.problem
  return whyRefused(name, text) ?? (setting && furtherProblem(setting, text))
}

const SESSION_MS_MIN = 1000

/** What a request must not set, although a file or an earlier version's metadata may have it. */
function furtherProblem({ name, type }: Setting, text: string): string | undefined {
  const general = generalName(name)
  const elements = text.split(',').map((element) => element.trim())
  if (type === 'list' && new Set(elements).size < elements.length) return `${name} has an element twice.`
  if (general === 'connections.max.reauth.ms' && Number(text) > 0 && Number(text) < SESSION_MS_MIN)
    return `${name} must be 0 or at least ${SESSION_MS_MIN}, because a client can renew its session only once a second.`
  if (general !== 'max.connections.per.ip.overrides') return undefined
  const odd = elements.find((element) => element !== '' && !/^[\w%.:-]+ *: *\d+$/.test(element))
  return odd && `${name} has ${odd}, which is not ADDRESS:NUMBER. Write an IPv6 address without brackets.`
}

const OFFSET_MAP_BYTES_MIN = 1_048_577

/** Checks a node's settings after a change of `names` against those before it. A conflict that it had before is no reason. */
export function transitionProblem(
  now: BrokerSettings,
  next: BrokerSettings,
  names: readonly string[],
): string | undefined {
  for (const name of names.filter((each) => THREAD_COUNTS.includes(generalName(each)))) {
    const from = writtenNumber(now, name)
    const to = writtenNumber(next, name)
    if (to < Math.floor(from / 2) || to > from * 2)
      return `${name} cannot go from ${from} to ${to} at once. One change may at most halve or double it.`
  }
  const known = conflictsOf(now)
  return conflictsOf(next).find((conflict) => !known.includes(conflict))
}

function writtenNumber(settings: BrokerSettings, name: string): number {
  return Number(settings.texts([name, generalName(name)])[0]?.text.trim() || catalogSetting(name)!.default)
}

function conflictsOf(settings: BrokerSettings): readonly string[] {
  const conflicts = [...kafkaConflicts(settings)]
  if (settings.value('max.connections.per.ip') === 0 && settings.value('max.connections.per.ip.overrides') === '')
    conflicts.push('max.connections.per.ip=0 would refuse every client. Set max.connections.per.ip.overrides too.')
  if (settings.value('log.cleaner.dedupe.buffer.size') < OFFSET_MAP_BYTES_MIN * settings.value('log.cleaner.threads'))
    conflicts.push('log.cleaner.dedupe.buffer.size must be more than 1 MiB for each of log.cleaner.threads.')
  return [...conflicts, ...conflictsWithoutEffect(settings)]
}

/** Kafka's bounds among settings that have no effect here. The metadata must stay usable for Kafka's brokers. */
function conflictsWithoutEffect(settings: BrokerSettings): readonly string[] {
  const numberOf = (name: string): number =>
    brokerSetting(name) ? Number(settings.value(name as BrokerSettingName)) : writtenNumber(settings, name)
  const shown = (name: string): string => `${name}=${numberOf(name)}`
  const limitOf = (name: string): number => (numberOf(name) < 0 ? Number.POSITIVE_INFINITY : numberOf(name))
  const interval = (bound: string): string => `group.streams.${bound}assignment.interval.ms`
  const ordered = [
    [interval('min.'), interval('')],
    [interval(''), interval('max.')],
  ]
  for (const unit of ['ms', 'bytes']) {
    const whole = `log.retention.${unit}`
    const lag = `log.remote.copy.lag.${unit}`
    // -2 stands for the whole retention, and -1 for no limit.
    const local = numberOf(`log.local.retention.${unit}`) === -2 ? whole : `log.local.retention.${unit}`
    ordered.push([local, whole])
    if (numberOf(lag) > 0) ordered.push([lag, local])
  }
  return ordered.flatMap(([lower, upper]) =>
    limitOf(lower!) > limitOf(upper!) ? `${shown(lower!)} exceeds ${shown(upper!)}.` : [],
  )
}

/** The end of a sentence that says how to get rid of dynamic settings without reaching the node. */
export function dropAdvice(names: readonly string[], directory: string, isOfCluster = false): string {
  const dir = /^[\w./:\\-]+$/.test(directory) ? directory : `"${directory}"`
  const command = `samsa drop-setting ${names.join(' ')}${isOfCluster ? ' --all-brokers' : ''} --dir ${dir}`
  return `return to the values in the node's file by running this while the node is stopped: ${command}`
}
