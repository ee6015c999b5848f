/**
 * What AlterConfigs and IncrementalAlterConfigs have in common.
 *
 * The node first decides its own part (`node-resources.ts`). A broker's configs must be altered through that broker (KIP-226), so it
 * refuses those of other brokers. The rest of the request goes to the active controller, on this node or another (KIP-590). Source:
 * Kafka's `ConfigAdminManager`.
 */

import type { Api } from '../../protocol/apis.ts'
import { CONFIG_OPERATION, CONFIG_RESOURCE } from '../../protocol/constants.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { controllerListenerNames } from '../config/node-listeners.ts'
import { isSensitive } from '../config/setting-catalog.ts'
import type { Alteration, ConfigResource } from '../controller/config-change.ts'
import { problemOfNames } from '../controller/config-validation.ts'
import { alterConfigs, type ConfigOutcome, outcomeOf, repetitionsIn, resourceKey } from '../controller/configs.ts'
import { invalid, Refusal } from '../controller/refusal.ts'
import { configDenial } from './config-permissions.ts'
import { forwardBody } from './forwarding.ts'
import type { Denial } from './needs.ts'
import { alterLoggers, problemOnNode } from './node-resources.ts'
import type { Answer, AuthorizedContext, Services } from './services.ts'
import { traceDecision } from './traced-decisions.ts'

/** The request of either API. */
export interface ConfigRequest {
  readonly resources: readonly (ConfigResource & {
    readonly configs: readonly { readonly name: string; readonly value: string | null }[]
  })[]
  readonly validateOnly: boolean
}

interface Altered {
  readonly responses: readonly ConfigOutcome[]
}

type Context = AuthorizedContext<`${'Topic' | 'Group' | 'Cluster'}:AlterConfigs`>

interface AlterationRequest<Request extends Message, Response extends Message> {
  readonly api: Api<Request, Response>
  readonly request: Decoded<Request> & ConfigRequest
  /** One for each resource of the request. */
  readonly alterations: readonly Alteration[]
  /** Checks the permission to set log levels through a controller listener. Default: AlterConfigs, as for all else. */
  readonly controllerLoggerDenial?: () => Denial | undefined
}

/** Responds with one outcome for each resource, in the order of the request. */
export function alterResources<Request extends Message, Response extends Message>(
  services: Services,
  context: Context,
  { api, request, alterations, controllerLoggerDenial }: AlterationRequest<Request, Response>,
  answer: Answer<Altered>,
): void {
  const { validateOnly, resources }: ConfigRequest = request
  const isOnBroker = !controllerListenerNames(services.settings).includes(context.listener)
  const repetition = repetitionsIn(alterations)
  const checked = (each: Alteration) => {
    const special =
      !isOnBroker && each.resourceType === CONFIG_RESOURCE.brokerLogger ? controllerLoggerDenial : undefined
    return { ...each, denial: special ? special() : configDenial(context.access, 'AlterConfigs', each) }
  }
  const local = alterations.map((each) => {
    const isLogger = each.resourceType === CONFIG_RESOURCE.brokerLogger
    // Through a controller, settings can always be deleted.
    const setsValues = each.changes.some(({ operation }) => operation !== CONFIG_OPERATION.delete)
    const isValidatedHere = isOnBroker || (setsValues && each.resourceName === String(services.nodeId))
    if (!isLogger && !(each.resourceType === CONFIG_RESOURCE.broker && isValidatedHere)) return undefined
    const refusal = repetition(each) ?? decideOnNode(services, checked(each), validateOnly)
    return isLogger || refusal !== undefined ? outcomeOf(each, refusal) : undefined
  })
  const isLeft = (_: unknown, at: number): boolean => local[at] === undefined
  const rest = { validateOnly, resources: resources.filter(isLeft) }
  const respond = ({ responses }: Altered): void => {
    const decided = new Map(responses.map((outcome) => [resourceKey(outcome), outcome]))
    answer({ responses: alterations.flatMap((each, at) => local[at] ?? decided.get(resourceKey(each)) ?? []) })
  }
  if (local.length > 0 && rest.resources.length === 0) return respond({ responses: [] })
  if (services.controller.isActive || !isOnBroker) {
    const done = traceDecision(services, context, { api: api.key, request: withoutSecretValues(rest) }, respond)
    return alterConfigs(services.controller, alterations.filter(isLeft).map(checked), validateOnly, (responses) =>
      done({ responses }),
    )
  }
  forwardBody(services, context, api, rest as unknown as Encodable<Request>, (response) => {
    if (response === undefined) answer('close')
    else respond(response as unknown as Altered)
  })
}

/** The permission comes before the values, because their validation reads files and reveals settings. */
function decideOnNode(services: Services, alteration: Alteration, validateOnly: boolean): Refusal | undefined {
  const { resourceType, resourceName: name, changes, denial } = alteration
  const refusal = problemOfNames(changes) ?? (denial && new Refusal(denial.errorCode, denial.errorMessage))
  if (refusal !== undefined) return refusal
  const isLogger = resourceType === CONFIG_RESOURCE.brokerLogger
  if (name !== String(services.nodeId) && (isLogger || name !== ''))
    return invalid(`Unexpected broker id, expected ${services.nodeId}, but received ${name}`)
  if (isLogger) return alterLoggers(services, alteration, validateOnly)
  return services.rules.metadata.validatesOwnSettings ? problemOnNode(services, alteration) : undefined
}

/** The request for a trace: secret and unknown broker settings have empty values. Returns `request` itself if it has none. */
export function withoutSecretValues(request: ConfigRequest): ConfigRequest {
  let hasSecrets = false
  const resources = request.resources.map((resource) => ({
    ...resource,
    configs: resource.configs.map((config) => {
      if (resource.resourceType !== CONFIG_RESOURCE.broker || !config.value || !isSensitive(config.name)) return config
      hasSecrets = true
      return { ...config, value: '' }
    }),
  }))
  return hasSecrets ? { ...request, resources } : request
}
