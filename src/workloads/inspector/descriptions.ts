/** Requests that describe the cluster and change nothing. */

import { apis } from '../../protocol/apis.ts'
import { CONFIG_RESOURCE, METADATA_TOPIC } from '../../protocol/constants.ts'
import type { DescribeTopicPartitionsResponse } from '../../protocol/messages/75-describe-topic-partitions.ts'
import { ZERO_UUID } from '../../protocol/uuid.ts'
import { type Inspect, type Inspection, scratchNames, unknownBroker, unknownTopicId } from './inspection.ts'

const pagesMax = 4

const aclFilter = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}
const acl = { resourceType: 2, resourceName: 't', principal: 'User:a', host: '*', operation: 3, permissionType: 3 }

export const descriptions: Readonly<Record<string, Inspect>> = {
  ApiVersions: (at) =>
    at.send(apis.apiVersions, () => ({
      clientSoftwareName: at.dice.mostly('inspector', ['', 'two words', '-dash']),
      clientSoftwareVersion: at.dice.mostly('1.0', ['1.0.']),
    })),
  Metadata: (at) => at.send(apis.metadata, (version) => metadataRequest(at, version)),
  DescribeCluster: (at) =>
    at.send(apis.describeCluster, (version) => ({
      includeClusterAuthorizedOperations: at.dice.oneIn(2),
      endpointType: version < 1 ? 1 : at.dice.mostly(1, [2, 3]),
      includeFencedBrokers: version >= 2 && at.dice.oneIn(2),
    })),
  DescribeTopicPartitions: describePages,
  DescribeConfigs: describeConfigs,
  ListConfigResources: (at) =>
    at.send(apis.listConfigResources, (version) => ({
      resourceTypes:
        version < 1 || at.dice.oneIn(3) ? [] : at.dice.several(2, () => at.dice.pick([2, 4, 8, 16, 32, 3])),
    })),
  DescribeQuorum: (at) =>
    at.send(apis.describeQuorum, () => ({
      topics: [{ topicName: at.dice.mostly(METADATA_TOPIC, ['other'], 8), partitions: [{ partitionIndex: 0 }] }],
    })),
  ListPartitionReassignments: (at) =>
    at.send(apis.listPartitionReassignments, () => ({
      topics: at.dice.oneIn(2) ? null : [{ name: at.topicName(), partitionIndexes: [0, 1, 99] }],
    })),
  ListTransactions: listTransactions,
  DescribeTransactions: describeTransactions,
  DescribeAcls: (at) => at.send(apis.describeAcls, () => aclFilter),
  CreateAcls: (at) => at.send(apis.createAcls, () => ({ creations: at.dice.several(2, () => acl) })),
  DeleteAcls: (at) => at.send(apis.deleteAcls, () => ({ filters: at.dice.several(2, () => aclFilter) })),
}

/** Before version 4 every request creates unknown topics, so only scratch topics are named where that may happen. */
function metadataRequest(at: Inspection, version: number) {
  const { dice, cluster } = at
  const creates = version < 4 || dice.oneIn(6)
  const flags = { allowAutoTopicCreation: creates, includeTopicAuthorizedOperations: version >= 8 && dice.oneIn(2) }
  if (dice.oneIn(4)) return { topics: version === 0 ? [] : null, ...flags }
  const ids = [unknownTopicId, ...cluster.topics.map(({ topicId }) => topicId)]
  if (version >= 10 && dice.oneIn(3)) return { topics: [{ name: null, topicId: dice.pick(ids) }], ...flags }
  const name = () => (creates ? dice.pick([...scratchNames, 'no spaces']) : at.topicName())
  return { topics: dice.several(3, () => ({ name: name(), topicId: ZERO_UUID })), ...flags }
}

async function describePages(at: Inspection): Promise<void> {
  const { dice } = at
  const topics = dice.oneIn(2) ? [] : dice.several(3, () => ({ name: at.topicName() }))
  const responsePartitionLimit = dice.pick([1, 2, 3, 2000])
  let cursor: DescribeTopicPartitionsResponse['nextCursor'] = dice.mostly(null, [
    { topicName: at.topicName(), partitionIndex: dice.pick([-1, 0, 1]) },
  ])
  for (let page = 0; page < pagesMax && (page === 0 || cursor !== null); page++) {
    const request = { topics, responsePartitionLimit, cursor }
    cursor = (await at.send(apis.describeTopicPartitions, () => request))?.nextCursor ?? null
  }
}

function describeConfigs(at: Inspection): Promise<unknown> {
  const { dice } = at
  const node = at.broker()
  const resource = () => {
    if (!dice.oneIn(3))
      return { resourceType: CONFIG_RESOURCE.topic, resourceName: at.topicName(), configurationKeys: null }
    const resourceName = dice.mostly(String(node), ['', '', String(unknownBroker)], 2)
    const some = ['log.retention.ms', 'log.cleanup.policy', 'min.insync.replicas', 'compression.lz4.level', 'no.such']
    return {
      resourceType: dice.mostly<number>(CONFIG_RESOURCE.broker, [3], 16),
      resourceName,
      configurationKeys: dice.mostly(some, [null]),
    }
  }
  const request = () => ({ resources: dice.several(2, resource), includeSynonyms: dice.oneIn(2) })
  return at.send(apis.describeConfigs, request, node)
}

function listTransactions(at: Inspection): Promise<unknown> {
  const { dice } = at
  const states = ['Empty', 'Ongoing', 'PrepareCommit', 'PrepareAbort', 'CompleteCommit', 'CompleteAbort', 'ongoing']
  return at.send(apis.listTransactions, (version) => ({
    stateFilters: dice.oneIn(2) ? [] : dice.several(3, () => dice.pick(states)),
    producerIdFilters: dice.oneIn(4) ? dice.several(3, () => dice.pick([-1, 0, 1, 2, 1000])) : [],
    ...(version >= 1 && dice.oneIn(3) ? { durationFilter: dice.pick([0, 100, 2000]) } : {}),
    ...(version >= 2 && dice.oneIn(3) ? { transactionalIdPattern: dice.pick(['.*-0', 't.*', 'teller', '', '(']) } : {}),
  }))
}

/** Describes ids that a broker lists, usually at that broker, and ids that nobody uses. */
async function describeTransactions(at: Inspection): Promise<void> {
  const { dice } = at
  const node = at.broker()
  const listed = await at.send(apis.listTransactions, () => ({ stateFilters: [], producerIdFilters: [] }), node)
  const ids = [...(listed?.transactionStates ?? []).map(({ transactionalId }) => transactionalId), 'no-such-id']
  const transactionalIds = dice.several(3, () => dice.mostly(dice.pick(ids), [''], 8))
  await at.send(apis.describeTransactions, () => ({ transactionalIds }), dice.mostly(node, [at.broker()]))
}
