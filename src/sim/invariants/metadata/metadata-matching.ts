/** States at equal positions are compared as in TigerBeetle's state checker. */

import { errorCode } from '../../../protocol/errors.ts'
import { ZERO_UUID } from '../../../protocol/uuid.ts'
import type { FactOf } from '../../model/facts.ts'
import type { Model } from '../../model/model.ts'
import { protocolRule } from '../invariant.ts'

/** The state holds the first image at each offset. */
export const metadataMatching = protocolRule('S7 metadata matching', {
  statement:
    'Nodes that have applied the same offsets have the same image, and clients see only topics that are committed.',
  source: 'KIP-500; KIP-631',
  initial: () => new Map<number, { readonly hash: string; readonly node: number }>(),
  on: {
    ImageApplied: (images, { node, endOffset: offset, hash }) => {
      const first = images.get(offset)
      if (first === undefined) return void images.set(offset, { hash, node })
      if (first.hash === hash) return true
      const other = first.node === node ? 'it had before' : `node ${first.node} has`
      const after = `after applying the same metadata up to offset ${offset}`
      return { message: `${after}, node ${node} has a different image than ${other}`, offset }
    },
    MetadataResponse: (_, fact, model) => checkShown(fact, model),
    CreateTopicsResponse: (_, fact, model) => (fact.request.body.validateOnly ? undefined : checkShown(fact, model)),
  },
})

function checkShown({ node, request, body }: FactOf<'MetadataResponse' | 'CreateTopicsResponse'>, model: Model) {
  for (const { errorCode: code, name, topicId } of body.topics) {
    if (code !== errorCode.NONE) continue
    if (topicId === ZERO_UUID ? [...model.topicNames.values()].includes(name ?? '') : model.topicNames.has(topicId))
      continue
    return `node ${node} responded to ${request.api.name} with topic ${name ?? topicId}, whose creation is not committed`
  }
  return true
}
