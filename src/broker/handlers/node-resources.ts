/**
 * The part of a change of configs that the receiving node decides: it sets its own log levels (KIP-412), and validates broker settings
 * against its other settings and its files, which the controller does not know (KIP-226).
 */

import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import { type BrokerSettings, isUnknownName, meantSetting } from '../config/broker-settings.ts'
import { transitionProblem } from '../config/dynamic-problems.ts'
import { controllerListenerNames } from '../config/node-listeners.ts'
import { generalName, perListenerName } from '../config/per-listener.ts'
import type { Alteration, ConfigChange } from '../controller/config-change.ts'
import { problemOfValue } from '../controller/config-validation.ts'
import { alteredSettings } from '../controller/configs.ts'
import { invalid, Refusal } from '../controller/refusal.ts'
import { LOGGER_LEVELS, ROOT_LOGGER } from '../observe/log-levels.ts'
import type { Services } from './services.ts'

/** Sets all levels, or refuses and sets none. */
export function alterLoggers(
  { observer: { levels }, rules }: Services,
  { changes, replacesAll }: Alteration,
  validateOnly: boolean,
): Refusal | undefined {
  if (replacesAll) return invalid('Log levels change only with IncrementalAlterConfigs.')
  const unknown = levels.problemOf(changes.map(({ name }) => name))
  const refusal =
    changes.map(problemOfLevel).find((problem) => problem !== undefined) ??
    (unknown === undefined ? undefined : new Refusal(errorCode.INVALID_CONFIG, unknown))
  if (refusal !== undefined || !rules.metadata.setsLogLevels(validateOnly)) return refusal
  for (const { name, operation, value } of changes)
    levels.set(name, operation === CONFIG_OPERATION.set ? value! : undefined)
  return undefined
}

function problemOfLevel({ name, operation, value }: ConfigChange): Refusal | undefined {
  if (operation === CONFIG_OPERATION.delete)
    return name === ROOT_LOGGER ? invalid('The level of the root logger cannot be deleted. Set it to INFO.') : undefined
  if (operation !== CONFIG_OPERATION.set)
    return invalid(
      `${operation === CONFIG_OPERATION.append ? 'APPEND' : 'SUBTRACT'} operation is not allowed for the BROKER_LOGGER resource`,
    )
  if (LOGGER_LEVELS.includes(value!)) return undefined
  return new Refusal(errorCode.INVALID_CONFIG, `${value} is not a log level. Use one of ${LOGGER_LEVELS.join(', ')}.`)
}

/** Validates a change of this node's settings, or of those of all brokers. */
export function problemOnNode(services: Services, alteration: Alteration): Refusal | undefined {
  const { image, nodeId, settings, listeners, logDirectoryPath, observer } = services
  const ofCluster = image.settings(CONFIG_RESOURCE.broker, '')
  const own = image.settings(CONFIG_RESOURCE.broker, String(nodeId))
  const isOwn = alteration.resourceName !== ''
  const before = isOwn ? own : ofCluster
  const after = alteredSettings(before, alteration)
  if (after instanceof Refusal) return after
  const written = alteration.changes.map(({ name }) => name).filter((name) => after.has(name))
  for (const name of written) {
    const refusal = problemOfValue(alteration, name, after.get(name)!)
    if (refusal !== undefined) return refusal
  }
  const names = [...written, ...[...before.keys()].filter((name) => !after.has(name))]
  const next = isOwn ? settings.withDynamic(ofCluster, after) : settings.withDynamic(after, own)
  const cordoned = written.includes('cordoned.log.dirs') ? next.value('cordoned.log.dirs').split(',') : []
  if (cordoned.some((path) => !['', '*', logDirectoryPath].includes(path)))
    return invalid(`cordoned.log.dirs must be this broker's directory ${logDirectoryPath}, or *.`)
  const problem =
    transitionProblem(settings.withDynamic(ofCluster, own), next, names) ??
    (isOwn ? listeners.problemOf(after, names) : undefined)
  if (problem !== undefined) return invalid(problem)
  const ignored = isOwn ? written.find((name) => limitsControllers(services, name)) : undefined
  if (ignored !== undefined)
    observer
      .named('handlers')
      .warn(`${ignored} has no effect, because controller listeners take their limits only from the node's file`)
  const unknown = written.find(isUnknownName)?.slice(0, SHOWN_NAME_LENGTH_MAX)
  if (unknown !== undefined) {
    const meant = meantSetting(unknown)
    observer
      .named('handlers')
      .warn(`the unknown setting ${unknown} has no effect${meant ? `; did you mean ${meant}?` : ''}`)
  }
  return undefined
}

const SHOWN_NAME_LENGTH_MAX = 200

/** The node's settings without the dynamic values that it stores but does not apply. */
export function settingsInEffect(services: Services): BrokerSettings {
  const { image, nodeId, settings, listeners } = services
  const applied = (resource: string) =>
    [...image.settings(CONFIG_RESOURCE.broker, resource)].filter(([name]) => !limitsControllers(services, name))
  return settings.withDynamic(
    new Map(applied('')),
    new Map([...applied(String(nodeId)), ...listeners.current.corrected]),
  )
}

/** Whether the setting is a limit that, on this node, concerns only controller listeners. */
function limitsControllers({ place, settings }: Services, name: string): boolean {
  if (!generalName(name).startsWith('max.connection')) return false
  return !place.isBroker || controllerListenerNames(settings).some((each) => name.startsWith(perListenerName(each, '')))
}
