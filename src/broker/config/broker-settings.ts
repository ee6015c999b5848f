/** The current values of a broker's settings. Their names, types and defaults are in `broker-setting-table.ts`. */

import { type BrokerSettingName, brokerSettings, type ValueOf } from './broker-setting-table.ts'
import { perListenerName, perListenerSetting } from './per-listener.ts'
import {
  parseSetting,
  type ReportProblem,
  type Setting,
  SettingError,
  type SettingProblem,
  type SettingValue,
} from './setting.ts'
import { settingAliases, withoutAliases } from './setting-aliases.ts'
import { isKnownUnserved, judgeUnserved, nearestSetting } from './unserved-settings.ts'

type Texts = ReadonlyMap<string, string>

const settingsByName: ReadonlyMap<string, Setting> = new Map(
  Object.entries(brokerSettings).map(([name, setting]) => [name, { name, ...setting }]),
)

/** Returns undefined if the broker does not apply a setting with this name. */
export function brokerSetting(name: string): Setting | undefined {
  return settingsByName.get(name)
}

/** Whether a name is in none of the tables. */
export function isUnknownName(name: string): boolean {
  const isServed = (brokerSetting(name) ?? perListenerSetting(name)) !== undefined
  return !isServed && !settingAliases.some((alias) => alias.name === name) && !isKnownUnserved(name)
}

/** The setting that an unknown name probably means, if any. */
export function meantSetting(name: string): string | undefined {
  return nearestSetting(name, settingNames())
}

function settingNames(): readonly string[] {
  return Object.keys(brokerSettings)
}

/**
 * The settings of one broker (KIP-226). In order of precedence: dynamic values for this broker, dynamic values for all
 * brokers, static values from startup, and defaults.
 */
export class BrokerSettings {
  #static: ReadonlyMap<string, SettingValue>
  #ofCluster: ReadonlyMap<string, SettingValue> = new Map()
  #ofBroker: ReadonlyMap<string, SettingValue> = new Map()
  /** The three layers in one. */
  #effective: ReadonlyMap<string, SettingValue>
  /** The layers as they were written, with all names: those of this broker, of the cluster, and the static ones. */
  readonly #written: [Texts, Texts, Texts]
  readonly #onChanged: (() => void)[] = []
  /** The static settings that have no effect, grouped by the reason. */
  readonly withoutEffect: ReadonlyMap<string, readonly string[]>

  /**
   * With `report`, every problem is passed to it, and settings with a bad value keep their defaults.
   * @throws {SettingError} with every problem, if there is no `report`.
   */
  constructor(set: Readonly<Record<string, string>> = {}, report?: ReportProblem) {
    const problems: SettingProblem[] = []
    const values = new Map<string, SettingValue>()
    const withoutEffect = new Map<string, string[]>()
    for (const [name, text] of Object.entries(withoutAliases(set, (problem) => problems.push(problem)))) {
      const setting = brokerSetting(name) ?? perListenerSetting(name)
      if (setting === undefined) {
        const verdict = judgeUnserved(name, text, settingNames())
        if (typeof verdict === 'string') withoutEffect.set(verdict, [...(withoutEffect.get(verdict) ?? []), name])
        else if (verdict !== undefined) problems.push(verdict)
        continue
      }
      // Kafka's earlier versions allow a comma at the end of a list.
      const parsed = parseSetting(setting, setting.type === 'list' ? text.replace(/,\s*$/, '') : text)
      if (parsed.ok) values.set(name, parsed.value)
      else problems.push({ kind: 'invalid', setting: name, message: parsed.problem })
    }
    this.#static = this.#effective = values
    this.#written = [new Map(), new Map(), new Map(Object.entries(set))]
    this.withoutEffect = withoutEffect
    problems.push(...this.#conflicts((name) => values.has(name) || set[name] === undefined))
    if (report !== undefined) for (const problem of problems) report(problem)
    else if (problems.length > 0) throw new SettingError(problems)
  }

  /** Finds values that contradict each other. Only valid values are compared. */
  #conflicts(isValid: (name: BrokerSettingName) => boolean): readonly SettingProblem[] {
    const messages: string[] = []
    const shown = (name: BrokerSettingName): string => `${name}=${this.value(name)}`
    const queued = 'queued.max.request.bytes'
    const longest = 'socket.request.max.bytes'
    if (isValid(longest) && this.value(queued) > 0 && this.value(queued) < this.value(longest)) {
      messages.push(`${shown(queued)} is less than ${shown(longest)}, so the largest request would not fit`)
    }
    for (const type of ['consumer', 'share'] as const) {
      const interval = `group.${type}.heartbeat.interval.ms` as const
      const session = `group.${type}.session.timeout.ms` as const
      if (isValid(interval) && isValid(session) && this.value(interval) >= this.value(session)) {
        messages.push(
          `${shown(interval)} must be less than ${shown(session)}, or members expire between two heartbeats`,
        )
      }
    }
    const protocols = 'group.coordinator.rebalance.protocols'
    if (!this.value(protocols).includes('classic')) messages.push(`${shown(protocols)} must include classic`)
    return messages.map((message) => ({ kind: 'conflict', message }))
  }

  /** Whether the setting has a dynamic or static value. */
  isSet(name: BrokerSettingName): boolean {
    return this.#effective.has(name)
  }

  value<N extends BrokerSettingName>(name: N): ValueOf<N> {
    return (this.#effective.get(name) ?? brokerSettings[name].default) as ValueOf<N>
  }

  /** The value for a listener: that with the mechanism's prefix, or with the listener's, or else the general one. */
  ofListener<N extends BrokerSettingName>(listener: string, name: N, mechanism?: string): ValueOf<N> {
    const own = this.#effective.get(perListenerName(listener, name, mechanism))
    return (own ?? this.#effective.get(perListenerName(listener, name)) ?? this.value(name)) as ValueOf<N>
  }

  /** Whether the setting has a value with exactly this prefix. */
  isSetForListener(listener: string, name: BrokerSettingName, mechanism?: string): boolean {
    return this.#effective.has(perListenerName(listener, name, mechanism))
  }

  /** Every name that has a dynamic or static value, whether or not the broker applies it. */
  writtenNames(): readonly string[] {
    return this.#written.flatMap((texts) => [...texts.keys()])
  }

  /** What was written under these names, in order of precedence. The sources are those of `layers`. */
  texts(
    names: readonly string[],
  ): readonly { readonly name: string; readonly text: string; readonly source: 2 | 3 | 4 }[] {
    return this.#written.flatMap((texts, index) =>
      names
        .filter((name) => texts.has(name))
        .map((name) => ({ name, text: texts.get(name)!, source: (2 + index) as 2 | 3 | 4 })),
    )
  }

  /** The static value or the default, ignoring dynamic values. */
  valueAtStart(name: BrokerSettingName): SettingValue {
    return this.#static.get(name) ?? brokerSettings[name].default
  }

  /**
   * Replaces all dynamic settings: those for the cluster and those for this broker. Unknown names and invalid values
   * are ignored, because another node may support more settings.
   */
  changeDynamic(ofCluster: ReadonlyMap<string, string>, ofBroker: ReadonlyMap<string, string>): void {
    this.#ofCluster = parsedOnes(ofCluster)
    this.#ofBroker = parsedOnes(ofBroker)
    this.#written[0] = withoutInvalid(ofBroker, this.#ofBroker)
    this.#written[1] = withoutInvalid(ofCluster, this.#ofCluster)
    this.#effective = new Map([...this.#static, ...this.#ofCluster, ...this.#ofBroker])
    for (const changed of this.#onChanged) changed()
  }

  /** A copy with other dynamic settings. */
  withDynamic(ofCluster: Texts, ofBroker: Texts): BrokerSettings {
    const copy = new BrokerSettings()
    copy.#static = this.#static
    copy.#written[2] = this.#written[2]
    copy.changeDynamic(ofCluster, ofBroker)
    return copy
  }

  /** Calls `changed` whenever dynamic settings may have changed. */
  onChanged(changed: () => void): void {
    this.#onChanged.push(changed)
  }

  /**
   * All values of a setting that DescribeConfigs reports, in order of precedence. The sources are Kafka's
   * `ConfigSource` numbers.
   */
  layers(name: BrokerSettingName): readonly { readonly source: 2 | 3 | 4 | 5; readonly value: SettingValue }[] {
    const sets = [this.#ofBroker, this.#ofCluster, this.#static]
    const layers = sets.flatMap((set, index) => {
      const value = set.get(name)
      return value === undefined ? [] : [{ source: (2 + index) as 2 | 3 | 4, value }]
    })
    const { isDefaultHidden, default: value } = brokerSetting(name)!
    return isDefaultHidden === true ? layers : [...layers, { source: 5, value }]
  }
}

/** The first reason why a broker would not start with these settings, or undefined if it would start. */
export function settingsRefusal(set: Readonly<Record<string, string>>): string | undefined {
  const problems: SettingProblem[] = []
  new BrokerSettings(set, (problem) => problems.push(problem))
  return problems[0]?.message
}

function withoutInvalid(texts: Texts, parsed: ReadonlyMap<string, SettingValue>): Texts {
  return new Map([...texts].filter(([name]) => parsed.has(name) || !(brokerSetting(name) ?? perListenerSetting(name))))
}

function parsedOnes(texts: ReadonlyMap<string, string>): ReadonlyMap<string, SettingValue> {
  const values = new Map<string, SettingValue>()
  for (const [name, text] of texts) {
    const setting = brokerSetting(name) ?? perListenerSetting(name)
    const parsed = setting === undefined ? undefined : parseSetting(setting, text)
    if (parsed?.ok) values.set(name, parsed.value)
  }
  return values
}
