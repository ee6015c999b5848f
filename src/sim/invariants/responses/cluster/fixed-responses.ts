import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { Node } from '../../../model/nodes/node.ts'
import { type Outcome, protocolRule } from '../../invariant.ts'
import { checkCode, checkEquals } from '../codes.ts'

/** Kafka's pattern for the name and version of a client's software. */
const SOFTWARE_WORD = /^[a-z\d]([a-z\d.-]*[a-z\d])?$/i

export const fixedResponses = protocolRule('S31 fixed responses', {
  statement:
    'Without an authorizer, requests about ACLs are refused as unsupported. Malformed ApiVersions and InitProducerId requests are refused as invalid.',
  source: 'KIP-140; KIP-360; KIP-511',
  on: {
    DescribeAclsResponse: (_, { node, body }, model) => checkDisabled(model.node(node), 'DescribeAcls', [body], 1),
    CreateAclsResponse: (_, { node, request, body }, model) =>
      checkDisabled(model.node(node), 'CreateAcls', body.results, request.body.creations.length),
    DeleteAclsResponse: (_, { node, request, body }, model) =>
      checkDisabled(model.node(node), 'DeleteAcls', body.filterResults, request.body.filters.length),
    ApiVersionsResponse(_, { request: { version, body: software }, body }) {
      const isValid = [software.clientSoftwareName, software.clientSoftwareVersion].every((word) =>
        SOFTWARE_WORD.test(word),
      )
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
  },
})

function checkDisabled(
  { options }: Node,
  what: string,
  results: readonly { readonly errorCode: number }[],
  count: number,
): Outcome {
  if (options.settings['authorizer.class.name']) return undefined
  const codes = results.map((result) => result.errorCode)
  return checkEquals(`${what}, as error codes,`, codes, [
    Array.from({ length: count }, () => errorCode.SECURITY_DISABLED),
  ])
}
