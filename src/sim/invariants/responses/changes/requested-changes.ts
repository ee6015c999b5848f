import { apis } from '../../../../protocol/apis.ts'
import { errorCode } from '../../../../protocol/errors.ts'
import type { MetadataRecord } from '../../../../protocol/metadata-records/table.ts'
import { exchangeOf } from '../../../model/controller/controllers.ts'
import type { FactOf } from '../../../model/facts.ts'
import { MIN_IN_SYNC, RESOURCE_BROKER, RESOURCE_TOPIC } from '../../../model/metadata/cluster-state.ts'
import { checkEach, guarantee } from '../../invariant.ts'
import type { Responded } from './decisions.ts'
import { deletionsIn } from './topic-changes.ts'

type Decided = FactOf<'ControllerDecided'>

/** The state has, for each request, the topics and resources that only it can have changed. */
export const requestedChanges = guarantee<WeakMap<object, Set<string>>>('S32 only requests change topics', {
  statement:
    'Topics, their partitions and settings change only for a request that is in progress, that does not only validate, and that is not refused.',
  source: 'KIP-4; KIP-108',
  initial: () => new WeakMap(),
  on: {
    ControllerDecided: (changed, fact) =>
      checkEach(fact.records, (record) => {
        const cause = causeOf(fact, record)
        if (cause === undefined) return undefined
        const [request, ...others] = cause.requests
        if (request === undefined)
          return `controller ${fact.node} writes a ${record.type} for "${cause.name}", which no request asks for`
        if (others.length === 0) changed.set(request, (changed.get(request) ?? new Set()).add(cause.name))
        return true
      }),
    ControllerResponded: (changed, fact) =>
      checkEach(changed.get(fact.request) ?? [], (name) => {
        const codes = resultsOf(fact).flatMap((result) => (result.name === name ? [result.errorCode] : []))
        if (codes.length === 0) return undefined
        const isRefused = (code: number) =>
          code !== errorCode.NONE && code !== errorCode.NOT_CONTROLLER && code !== errorCode.KAFKA_STORAGE_ERROR
        return !codes.every(isRefused) || `controller ${fact.node} refuses a change of "${name}", but has made it`
      }),
  },
})

/** The pending requests that ask for this record, or undefined if it needs none. */
function causeOf(
  { term, before, after }: Decided,
  record: MetadataRecord,
): { name: string; requests: readonly object[] } | undefined {
  const asksFor =
    (name: string | undefined) =>
    (request: { readonly body: { validateOnly: boolean; topics: readonly { name: string }[] } }) =>
      !request.body.validateOnly && request.body.topics.some((topic) => topic.name === name)
  switch (record.type) {
    case 'TopicRecord':
      return { name: record.name, requests: term.pending(apis.createTopics).filter(asksFor(record.name)) }
    case 'PartitionRecord': {
      const name = before.topics.get(record.topicId)
      return name === undefined
        ? undefined
        : { name, requests: term.pending(apis.createPartitions).filter(asksFor(name)) }
    }
    case 'RemoveTopicRecord': {
      const name = before.topics.get(record.topicId) ?? ''
      const isFor = (entry: { name: string | null; topicId: string }) =>
        entry.name === name || entry.topicId === record.topicId
      return { name, requests: term.pending(apis.deleteTopics).filter(({ body }) => deletionsIn(body).some(isFor)) }
    }
    case 'ConfigRecord': {
      const { resourceType: type, resourceName: name } = record
      const isOfNewTopic = type === RESOURCE_TOPIC && before.topicId(name) !== after.topicId(name)
      // The controller itself moves min.insync.replicas into the metadata when it enables eligible leader replicas.
      const enables = type === RESOURCE_BROKER && record.name === MIN_IN_SYNC && !before.tracksEligibleLeaders
      if (isOfNewTopic || (enables && after.tracksEligibleLeaders)) return undefined
      const requests = [...term.pending(apis.alterConfigs), ...term.pending(apis.incrementalAlterConfigs)]
      const isFor = (resource: { resourceType: number; resourceName: string }) =>
        resource.resourceType === type && resource.resourceName === name
      return { name, requests: requests.filter(({ body }) => !body.validateOnly && body.resources.some(isFor)) }
    }
    case 'FeatureLevelRecord': {
      // The first controller writes the levels with which the cluster was formatted.
      if (before.features.size === 0) return undefined
      const requests = term.pending(apis.updateFeatures).filter(({ body }) => !body.validateOnly)
      return { name: record.name, requests }
    }
    default:
      return undefined
  }
}

function resultsOf(fact: Responded): readonly { readonly name: string | null; readonly errorCode: number }[] {
  const altered = (exchangeOf(fact, apis.alterConfigs) ?? exchangeOf(fact, apis.incrementalAlterConfigs))?.answer
    .responses
  return (
    exchangeOf(fact, apis.createTopics)?.answer.topics ??
    exchangeOf(fact, apis.createPartitions)?.answer.results ??
    exchangeOf(fact, apis.deleteTopics)?.answer.responses ??
    altered?.map((result) => ({ ...result, name: result.resourceName })) ??
    []
  )
}
