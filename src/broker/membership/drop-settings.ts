/**
 * Deletes the dynamic settings that were dropped while the node was stopped. It is an ordinary request to the active controller, so all
 * nodes agree on the result. The start waits for it, so these settings never apply in this incarnation.
 */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode, errorName } from '../../protocol/errors.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import { SettingError } from '../config/setting.ts'
import { type DroppedSettings, removeDroppedSettings } from '../log/directory/dropped-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { ControllerChannel } from './controller-channel.ts'

interface DropOptions {
  readonly world: World
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly nodeId: number
  readonly image: MetadataImage
  readonly channel: Pick<ControllerChannel, 'request'>
}

const RETRY_US = 100_000
/** A controller's registration may still be on its way. */
const RETRIED: readonly number[] = [errorCode.NONE, errorCode.NOT_CONTROLLER, errorCode.BROKER_ID_NOT_REGISTERED]

/** Call it once the image has caught up. @throws {SettingError | DiskError} */
export async function dropSettings(options: DropOptions, { own, allBrokers }: DroppedSettings): Promise<void> {
  const { world, nodeId } = options
  const refusals = [await dropFrom(options, String(nodeId), own), await dropFrom(options, '', allBrokers)]
  // A refused request must not prevent every later start.
  await removeDroppedSettings(world)
  const message = refusals.find((refusal) => refusal !== undefined)
  if (message !== undefined) throw new SettingError([{ kind: 'conflict', message }])
}

/** Returns the controller's refusal, if there is one. @throws {SettingError} if it does not respond in time. */
async function dropFrom(
  options: DropOptions,
  resourceName: string,
  names: readonly string[],
): Promise<string | undefined> {
  const { world, observer, settings, image, channel } = options
  const { clock, promises } = world
  const resourceType = CONFIG_RESOURCE.broker
  const whose = resourceName === '' ? 'for all brokers' : 'of this node'
  const remaining = () => names.filter((name) => image.settings(resourceType, resourceName).has(name))
  const present = remaining()
  for (const name of names.filter((each) => !present.includes(each))) {
    const hint = image.settings(resourceType, '').has(name)
      ? '; to drop the one for all brokers, add --all-brokers'
      : ''
    observer.warn(`there is no dynamic setting ${name} ${whose} to drop${hint}`)
  }
  const configs = present.map((name) => ({ name, configOperation: CONFIG_OPERATION.delete, value: null }))
  const body = { resources: [{ resourceType, resourceName, configs }], validateOnly: false }
  const limitMs = settings.value('initial.broker.registration.timeout.ms')
  const untilUs = clock.monotonicUs() + limitMs * 1000
  const failure = `the dynamic settings ${present.join(', ')} ${whose} were not dropped`
  while (remaining().length > 0) {
    if (clock.monotonicUs() >= untilUs) {
      const message = `${failure} within ${limitMs} ms; check the controllers, and start the node again`
      throw new SettingError([{ kind: 'conflict', message }])
    }
    const outcome = await promised<{ errorCode: number; errorMessage: string | null } | undefined>(promises, (done) =>
      channel.request(apis.incrementalAlterConfigs, body, settings.value('internal.request.timeout.ms'), (response) =>
        done(undefined, response?.responses[0]),
      ),
    )
    if (outcome !== undefined && !RETRIED.includes(outcome.errorCode))
      return `${failure}, and apply again at the next start. The controller refuses: ${outcome.errorMessage ?? errorName(outcome.errorCode)}`
    await promised<void>(promises, (done) => void clock.setTimer(RETRY_US, () => done(undefined, undefined)))
  }
  if (present.length > 0) observer.info(`dropped the dynamic settings ${present.join(', ')} ${whose}`)
  return undefined
}
