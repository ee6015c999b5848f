/**
 * Settings that have several names in Kafka. The precedence is Kafka's: `log.retention.ms` overrides
 * `log.retention.minutes`, which overrides `log.retention.hours`. The broker uses only the primary name.
 */

import { parseSetting, type ReportProblem, type Setting } from './setting.ts'

export interface SettingAlias extends Setting {
  /** The primary name. */
  readonly of: string
  /** Multiplying by this converts a value to the unit of the primary name. */
  readonly factor: number
}

/** As `broker.id`, it asked ZooKeeper for an id. */
const NO_ID = -1
const minute = 60_000
const hour = 60 * minute

/** If several aliases of one setting are set, the first in this list wins. */
export const settingAliases: readonly SettingAlias[] = [
  {
    name: 'log.retention.minutes',
    of: 'log.retention.ms',
    factor: minute,
    type: 'int',
    default: 10_080,
    isDefaultHidden: true,
    except: [0],
    doc: 'log.retention.ms, in minutes.',
  },
  {
    name: 'log.retention.hours',
    of: 'log.retention.ms',
    factor: hour,
    type: 'int',
    default: 168,
    except: [0],
    doc: 'log.retention.ms, in hours.',
  },
  {
    name: 'log.roll.hours',
    of: 'log.roll.ms',
    factor: hour,
    type: 'int',
    default: 168,
    min: 1,
    doc: 'log.roll.ms, in hours.',
  },
  {
    name: 'log.roll.jitter.hours',
    of: 'log.roll.jitter.ms',
    factor: hour,
    type: 'int',
    default: 0,
    min: 0,
    doc: 'log.roll.jitter.ms, in hours.',
  },
  {
    name: 'log.flush.scheduler.interval.ms',
    of: 'log.flush.interval.ms',
    factor: 1,
    type: 'long',
    default: Number.MAX_SAFE_INTEGER,
    min: 0,
    doc: 'log.flush.interval.ms, if that is not set.',
  },
  {
    name: 'broker.id',
    of: 'node.id',
    factor: 1,
    type: 'int',
    default: -1,
    min: -1,
    doc: 'node.id, unless it is -1. If both are set, they must be equal.',
  },
]

/** The same settings, each under its primary name. An alias with a bad value is reported and left out. */
export function withoutAliases(
  set: Readonly<Record<string, string>>,
  report: ReportProblem,
): Readonly<Record<string, string>> {
  const given = settingAliases.filter(({ name }) => set[name] !== undefined)
  if (given.length === 0) return set
  const served = { ...set }
  for (const alias of given) {
    const parsed = parseSetting(alias, set[alias.name]!)
    delete served[alias.name]
    if (parsed.ok && alias.name === 'broker.id' && parsed.value === NO_ID) continue
    if (parsed.ok) served[alias.of] ??= inUnitsOf(alias, Number(parsed.value))
    else report({ kind: 'invalid', setting: alias.name, message: parsed.problem })
  }
  checkSameId(set, report)
  return served
}

/** Every negative duration means "no limit", which is -1 in the primary unit. */
function inUnitsOf({ factor }: SettingAlias, value: number): string {
  return String(value < 0 && factor > 1 ? -1 : value * factor)
}

function checkSameId(set: Readonly<Record<string, string>>, report: ReportProblem): void {
  const { 'broker.id': brokerId, 'node.id': nodeId } = set
  if (brokerId === undefined || nodeId === undefined || [Number(nodeId), NO_ID].includes(Number(brokerId))) return
  const message = `broker.id=${brokerId} and node.id=${nodeId} are two names of one setting; remove broker.id`
  report({ kind: 'conflict', setting: 'broker.id', message })
}

/** The primary name of a setting. */
function servedName(name: string): string {
  return settingAliases.find((alias) => alias.name === name)?.of ?? name
}

/** Merges two sources. A setting in `upper` replaces that in `lower`, even if they use different aliases. */
export function overlaid<T>(
  lower: Readonly<Record<string, T>>,
  upper: Readonly<Record<string, T>>,
): Readonly<Record<string, T>> {
  const taken = new Set(Object.keys(upper).map(servedName))
  const left = Object.entries(lower).filter(([name]) => !taken.has(servedName(name)))
  return { ...Object.fromEntries(left), ...upper }
}
