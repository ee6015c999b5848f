import { apis } from '../../../protocol/apis.ts'
import { errorCode, errorName } from '../../../protocol/errors.ts'
import { codesIf, codesOf } from '../../model/error-codes.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Node } from '../../model/nodes/node.ts'
import { isStatic } from '../../model/quorum/voter-sets.ts'
import { ofBrokers } from '../controller/broker-responses.ts'
import { type Outcome, protocolRule } from '../invariant.ts'
import { checkCode, checkEquals } from './codes.ts'

/** Kafka's pattern for the name and version of a client's software. */
const SOFTWARE_WORD = /^[a-z\d]([a-z\d.-]*[a-z\d])?$/i

export const fixedResponses = protocolRule('S31 fixed responses', {
  statement:
    'Without an authorizer, requests about ACLs are refused as unsupported. Malformed ApiVersions and InitProducerId requests are refused as invalid.',
  source: 'KIP-140; KIP-360; KIP-511',
  DescribeAclsResponse: (_, { node, body }, model) => checkDisabled(model.node(node), 'DescribeAcls', [body], 1),
  CreateAclsResponse: (_, { node, request, body }, model) =>
    checkDisabled(model.node(node), 'CreateAcls', body.results, request.body.creations.length),
  DeleteAclsResponse: (_, { node, request, body }, model) =>
    checkDisabled(model.node(node), 'DeleteAcls', body.filterResults, request.body.filters.length),
  ApiVersionsResponse(_, { request: { version, body: sent }, body }) {
    const isValid = SOFTWARE_WORD.test(sent.clientSoftwareName) && SOFTWARE_WORD.test(sent.clientSoftwareVersion)
    return checkCode('ApiVersions', body.errorCode, codesIf({ INVALID_REQUEST: version >= 3 && !isValid }))
  },
  InitProducerIdResponse(_, { request, body }) {
    const { transactionalId, producerId, producerEpoch } = request.body
    if (transactionalId !== null) return undefined
    const isInvalid = producerId < 0 !== producerEpoch < 0
    // The broker may be waiting for a block of ids from the controller.
    if (!isInvalid && body.errorCode === errorCode.COORDINATOR_LOAD_IN_PROGRESS) return undefined
    return checkCode('InitProducerId', body.errorCode, codesIf({ INVALID_REQUEST: isInvalid }))
  },
})

function checkDisabled(
  { hasAuthorizer }: Node,
  what: string,
  results: readonly ResponsePart[],
  count: number,
): Outcome {
  if (hasAuthorizer) return undefined
  const codes = results.map((result) => result.errorCode)
  return checkEquals(`${what}, as error codes,`, codes, [Array(count).fill(errorCode.SECURITY_DISABLED)])
}

const ofQuorum = [apis.fetch, apis.vote, apis.beginQuorumEpoch, apis.endQuorumEpoch, apis.fetchSnapshot] as const
const ofNodes = [apis.apiVersions, apis.envelope, apis.controllerRegistration, apis.writeTxnMarkers] as const

/** The APIs whose requests a node composes itself. It passes others on for clients, who may send anything. */
const ownRequests: ReadonlySet<number> = new Set([...ofQuorum, ...ofNodes].map(({ key }) => key).concat(ofBrokers))

/** No fault can cause these errors between nodes of one version and one configuration. Retries would hide them. */
const misunderstandings: ReadonlySet<number | undefined> = new Set([
  ...codesOf('UNKNOWN_SERVER_ERROR', 'UNSUPPORTED_VERSION', 'INVALID_REQUEST', 'INVALID_REGISTRATION'),
  ...codesOf('INCONSISTENT_CLUSTER_ID', 'INCONSISTENT_VOTER_SET', 'INVALID_VOTER_KEY', 'POSITION_OUT_OF_RANGE'),
])

export const peersAreUnderstood = protocolRule('S24 peers are understood', {
  statement: 'A node never refuses a request of another node of its cluster as invalid, unsupported or foreign.',
  source: 'Kafka protocol guide; KIP-497; KIP-595; KIP-630; KIP-631; KIP-858',
  Response(_, { node, request, isFromClient, body }, { voterSets, quorum, isExcused }) {
    if (isFromClient || !ownRequests.has(request.api.key)) return undefined
    const error = misunderstandingIn(body)
    if (error === undefined) return true
    // The request may be for the node's former directory, or from a resigning leader that is not in the node's voter set.
    const named = (request.body as Partial<FactOf<'VoteRequest'>['body']>).topics?.[0]?.partitions[0]?.voterDirectoryId
    const isReplaced = error === 'INVALID_VOTER_KEY' && quorum.lostBy(node) && named !== voterSets.directoryOf(node)
    const isResignation = request.api.key === apis.endQuorumEpoch.key
    // A sender that has missed the upgrade takes removed nodes for voters, and names no directories.
    const hasLeft = (id: number) => isStatic(voterSets.first) && !voterSets.at(node).ids.includes(id)
    const isOutside = error === 'INCONSISTENT_VOTER_SET' && (isResignation || [node, request.client].some(hasLeft))
    if (isExcused('a refusal in a dynamic quorum', voterSets.isDynamic && (isReplaced || isOutside))) return true
    return `node ${node} refuses the ${request.api.name} of node ${request.client} with ${error}`
  },
})

/** Searches the top level of a response, and its topics and partitions. */
function misunderstandingIn(part: unknown): string | undefined {
  const { errorCode: code, markers, topics, responses, partitions } = part as ResponsePart
  let found = misunderstandings.has(code) ? errorName(code!) : undefined
  for (const inner of markers ?? topics ?? responses ?? partitions ?? []) found ??= misunderstandingIn(inner)
  return found
}

interface ResponsePart extends Partial<Record<'markers' | 'topics' | 'responses' | 'partitions', readonly unknown[]>> {
  readonly errorCode?: number
}

export const invalidRequestsAreRefused = protocolRule('S24 invalid peers are refused', {
  statement: 'A controller refuses a malformed, misdirected or foreign request with the error for that flaw.',
  source: 'KIP-497; KIP-595; KIP-630; KIP-631; KIP-858',
  InvalidRequestAnswered(_, { node, api, flaw, expected: ifStatic, error }, { voterSets }) {
    const isDowngrade = voterSets.isDynamic && ['valid-static-quorum', 'valid-unsafe-downgrade'].includes(flaw)
    // The stranger does not know whether its request came before or after an upgrade.
    if (isDowngrade && isStatic(voterSets.first) && error === ifStatic) return undefined
    const expected = isDowngrade ? errorCode.INVALID_UPDATE_VERSION : ifStatic
    if (error === expected) return true
    return `controller ${node} responds to ${expected === errorCode.NONE ? 'a valid' : 'an invalid'} ${api} (${flaw}) with ${errorName(error)} instead of ${errorName(expected)}`
  },
})
