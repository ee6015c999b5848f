/** This looks at what clients receive, after any forwarding. `../controller/` checks the controller's own responses. */

import { errorCode } from '../../../protocol/errors.ts'
import type { OnWire } from '../../facts/facts.ts'
import type { FactOf } from '../../model/facts.ts'
import { RESOURCE_TOPIC } from '../../model/metadata/cluster-state.ts'
import type { PastState } from '../../model/metadata/metadata-history.ts'
import type { Model } from '../../model/model.ts'
import { guarantee } from '../invariant.ts'

/** The operation of IncrementalAlterConfigs that replaces a value. */
const SET = 0

export const answeredIsCommitted = guarantee('S7 answered is committed', {
  statement: 'A change of the metadata is acknowledged only after it is committed as it was requested.',
  source: 'KIP-500; KIP-631; KIP-730',
  on: {
    CreateTopicsResponse: (_, fact, model) => acknowledged(fact, creationProblem(fact, model)),
    DeleteTopicsResponse: (_, fact, { metadata }) => {
      const kept = fact.body.responses.find(
        (one) => one.errorCode === errorCode.NONE && metadata.topics.has(one.topicId),
      )
      return acknowledged(fact, kept && `topic ${kept.name ?? kept.topicId} exists`)
    },
    IncrementalAlterConfigsResponse: (_, fact, model) => acknowledged(fact, settingProblem(fact, model)),
    AllocateProducerIdsResponse: (_, fact, { metadata: { nextProducerId } }) => {
      const { errorCode: code, producerIdStart: first, producerIdLen: count } = fact.body
      if (code !== errorCode.NONE) return undefined
      const problem = `the log allocates producer ids below ${nextProducerId}, not the ${count} from ${first} on`
      return acknowledged(fact, first + count <= nextProducerId ? undefined : problem)
    },
  },
})

function acknowledged({ node, request }: OnWire, problem: string | undefined): true | string {
  return problem === undefined || `node ${node} acknowledged ${request.api.name}, but ${problem}`
}

/** Versions before 7 have no topic id, so it is unknown which topic of that name they mean. */
function creationProblem({ request, body }: FactOf<'CreateTopicsResponse'>, model: Model): string | undefined {
  for (const { errorCode: code, name, topicId } of body.topics) {
    const asked = request.body.topics.find((topic) => topic.name === name)
    if (code !== errorCode.NONE || asked === undefined || request.body.validateOnly) continue
    const created = model.metadataHistory.since(0).find(({ topics }) => topics.has(topicId))
    if (created === undefined) continue
    const [count, wanted] = [created.partitionsOf(topicId).length, asked.assignments.length || asked.numPartitions]
    if (wanted > 0 && count !== wanted) return `topic ${name} was created with ${count} partitions, not ${wanted}`
    const settings = described(created.configsOf(name))
    const wantedSettings = described(new Map(asked.configs.map((config) => [config.name, config.value])))
    if (settings !== wantedSettings) return `topic ${name} was created with ${settings}, not ${wantedSettings}`
  }
  return undefined
}

function settingProblem(
  { request, body }: FactOf<'IncrementalAlterConfigsResponse'>,
  model: Model,
): string | undefined {
  for (const { errorCode: code, resourceType, resourceName: topic } of body.responses) {
    if (code !== errorCode.NONE || resourceType !== RESOURCE_TOPIC || request.body.validateOnly) continue
    const asked = request.body.resources.find((one) => one.resourceType === resourceType && one.resourceName === topic)
    for (const { name, configOperation, value } of asked?.configs ?? []) {
      const isSet = (state: PastState): boolean => state.configsOf(topic).get(name) === value
      if (configOperation !== SET || model.metadataHistory.findLast(isSet) !== undefined) continue
      return `${name} of topic ${topic} was never set to ${value}`
    }
  }
  return undefined
}

function described(settings: ReadonlyMap<string, string | null>): string {
  return (
    Array.from(settings, ([name, value]) => `${name}=${value}`)
      .sort()
      .join(', ') || 'no settings'
  )
}
