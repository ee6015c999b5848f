/**
 * What AlterConfigs and IncrementalAlterConfigs have in common on a broker.
 *
 * A broker's own configs must be altered through that broker (KIP-226), so it refuses those of other brokers. The rest
 * of the request goes to the active controller, on this node or another (KIP-590). Source: Kafka's
 * `ConfigAdminManager`.
 */

import type { Api } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../protocol/schema.ts'
import { controllerListenerNames } from '../config/node-listeners.ts'
import type { ConfigResource } from '../controller/config-change.ts'
import type { ConfigOutcome } from '../controller/configs.ts'
import { forwardBody } from './forwarding.ts'
import type { RequestContext } from './request-context.ts'
import type { Answer, Services } from './services.ts'

interface Alterations {
  readonly resources: readonly ConfigResource[]
}

interface Altered {
  readonly responses: readonly ConfigOutcome[]
}

/** Passes the request to this node's controller, which is the active one. */
export type Alter<Request> = (request: Request, done: (outcomes: readonly ConfigOutcome[]) => void) => void

/** The parts in which the two APIs differ. */
export interface AlterationRequest<Request extends Message, Response extends Message> {
  readonly api: Api<Request, Response>
  readonly request: Decoded<Request> & Alterations
  readonly alter: Alter<Decoded<Request>>
}

/** Alters the configs through the active controller, and returns one outcome for each resource in the request. */
export function alterResources<Request extends Message, Response extends Message>(
  services: Services,
  context: RequestContext,
  { api, request, alter }: AlterationRequest<Request, Response>,
  answer: Answer<Altered>,
): void {
  const isDirect = !controllerListenerNames(services.settings).includes(context.listener)
  const isOfAnother = (resource: ConfigResource): boolean => isDirect && isOfOtherBroker(services.nodeId, resource)
  const refused = request.resources.filter(isOfAnother).map((resource) => refusal(services.nodeId, resource))
  const rest = { ...request, resources: request.resources.filter((resource) => !isOfAnother(resource)) }
  const respond = (outcomes: readonly ConfigOutcome[]): void => answer({ responses: [...refused, ...outcomes] })
  if (refused.length > 0 && rest.resources.length === 0) return respond([])
  if (services.controller.isActive || !isDirect) return alter(rest, respond)
  forwardBody(services, context, api, rest as unknown as Encodable<Request>, (response) => {
    if (response === undefined) answer('close')
    else respond((response as unknown as Altered).responses)
  })
}

/** An empty name stands for all brokers. */
function isOfOtherBroker(nodeId: number, { resourceType, resourceName }: ConfigResource): boolean {
  return resourceType === CONFIG_RESOURCE.broker && resourceName !== '' && resourceName !== String(nodeId)
}

function refusal(nodeId: number, { resourceType, resourceName }: ConfigResource): ConfigOutcome {
  const errorMessage = `Unexpected broker id, expected ${nodeId} or empty string, but received ${resourceName}`
  return { resourceType, resourceName, errorCode: errorCode.INVALID_REQUEST, errorMessage }
}
