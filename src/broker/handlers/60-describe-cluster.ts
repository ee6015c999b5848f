/**
 * DescribeCluster (key 60), versions 0 to 2: lists the nodes that have the listener on which the request arrived.
 *
 * From version 1, a client asks for either brokers or controllers, and is refused if the endpoint is of the other type
 * (KIP-919). Version 2 can include fenced brokers (KIP-1073). Everybody may ask a broker, but a controller
 * requires Alter on the cluster.
 */

import { apis } from '../../protocol/apis.ts'
import { NO_AUTHORIZED_OPERATIONS } from '../../protocol/authorized-operations.ts'
import { ENDPOINT_TYPE } from '../../protocol/constants.ts'
import { errorCode } from '../../protocol/errors.ts'
import type { DescribeClusterResponseInput } from '../../protocol/messages/60-describe-cluster.ts'
import { clusterOperations } from '../authorization/access.ts'
import { endpointAt } from '../metadata/broker-image.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { RequestContext } from './request-context.ts'
import { type Handler, handler } from './services.ts'

const KIND_NAMES: Readonly<Record<number, string>> = {
  [ENDPOINT_TYPE.brokers]: 'BROKER',
  [ENDPOINT_TYPE.controllers]: 'CONTROLLER',
}

type Nodes = DescribeClusterResponseInput['brokers']

const brokerNeeds = { perResource: ['Cluster:Describe'] } as const
const controllerNeeds = { ...brokerNeeds, required: ['Cluster:Alter'] } as const

/** Creates the handler for a broker listener or a controller listener. */
export function describeClusterHandler(kind: typeof ENDPOINT_TYPE.brokers | typeof ENDPOINT_TYPE.controllers): Handler {
  const needs = kind === ENDPOINT_TYPE.brokers ? brokerNeeds : controllerNeeds
  return handler(apis.describeCluster, needs, (services, context, request, answer) => {
    const { clusterId, nodeId, controller, image } = services
    const { endpointType } = request
    const known = KIND_NAMES[endpointType] !== undefined
    if (endpointType !== kind) {
      const code = known ? errorCode.MISMATCHED_ENDPOINT_TYPE : errorCode.UNSUPPORTED_ENDPOINT_TYPE
      const errorMessage = known
        ? `The request was sent to an endpoint of type ${KIND_NAMES[kind]}, but we wanted an endpoint of type ${KIND_NAMES[endpointType]}`
        : `Unsupported endpoint type ${endpointType}`
      const refusal = { errorMessage, clusterId: '', brokers: [] }
      // Version 0 has neither the field nor these error codes.
      if (context.apiVersion === 0) return answer({ ...refusal, errorCode: errorCode.INVALID_REQUEST })
      return answer({ ...refusal, errorCode: code })
    }
    const { includeFencedBrokers, includeClusterAuthorizedOperations: asksOperations } = request
    answer({
      errorCode: errorCode.NONE,
      errorMessage: null,
      clusterId,
      endpointType: kind,
      brokers:
        kind === ENDPOINT_TYPE.brokers ? brokers(image, context, includeFencedBrokers) : controllers(image, context),
      clusterAuthorizedOperations: asksOperations ? clusterOperations(context.access) : NO_AUTHORIZED_OPERATIONS,
      // Clients cannot reach the controllers, so the broker names itself and forwards their requests.
      controllerId: kind === ENDPOINT_TYPE.brokers ? nodeId : controller.options.quorum.leader.leaderId,
    })
  })
}

function brokers(image: MetadataImage, { listener }: RequestContext, withFenced: boolean): Nodes {
  return [...image.brokers()].flatMap(({ brokerId, endPoints, rack, fenced }) => {
    const endpoint = endpointAt({ endPoints }, listener)
    if (endpoint === undefined || (fenced && !withFenced)) return []
    return [{ brokerId, host: endpoint.host, port: endpoint.port, rack, isFenced: fenced }]
  })
}

function controllers(image: MetadataImage, { listener }: RequestContext): Nodes {
  return [...image.controllers()].flatMap(({ controllerId, endPoints }) => {
    const endpoint = endpointAt({ endPoints }, listener)
    return endpoint === undefined ? [] : [{ brokerId: controllerId, host: endpoint.host, port: endpoint.port }]
  })
}
