import { errorCode } from '../../../../protocol/errors.ts'
import { codesIf } from '../../../model/error-codes.ts'
import type { FactOf } from '../../../model/facts.ts'
import type { Model } from '../../../model/model.ts'
import { checkEach, type Outcome, protocolRule } from '../../invariant.ts'
import { checkBetween, checkCode } from '../codes.ts'
import { type Address, Intervals } from '../intervals.ts'

type Described = FactOf<'DescribeLogDirsResponse'>

interface State {
  readonly intervals: Intervals
  /** The path of the node's directory, once it has been described. */
  path: string | undefined
}

export const logDirectories = protocolRule<State>('S30 log directories', {
  statement:
    'A broker describes the requested replicas that it has, with the size of their segments. It moves none out of its only directory.',
  source: 'KIP-113',
  scope: 'node',
  initial: () => ({ intervals: new Intervals(), path: undefined }),
  on: {
    DescribeLogDirsRequest: ({ intervals }, fact, model) => intervals.begin(model, fact, allPartitions(model)),
    DescribeLogDirsResponse(state, fact, model) {
      const [directory] = fact.body.results
      if (directory === undefined) return 'DescribeLogDirs returned no directory'
      state.path = directory.logDir
      if (directory.errorCode === errorCode.KAFKA_STORAGE_ERROR) return undefined
      return checkEach(allPartitions(model), (address) => checkDescribed(state.intervals, model, fact, address))
    },
    AlterReplicaLogDirsRequest: ({ intervals }, fact, model) => intervals.begin(model, fact, movesOf(fact.body)),
    AlterReplicaLogDirsResponse({ intervals, path }, fact, model) {
      const results = fact.body.results.flatMap(({ partitions }) => partitions)
      return checkEach(movesOf(fact.request.body).entries(), ([at, move]) => {
        const interval = intervals.partition(model, fact, move)
        if (interval === undefined || path === undefined) return undefined
        const refusals = codesIf({
          LOG_DIR_NOT_FOUND: move.path !== path,
          UNKNOWN_TOPIC_OR_PARTITION: !interval.exists,
          REPLICA_NOT_AVAILABLE: interval.exists && interval.before === undefined,
        })
        return checkCode(`AlterReplicaLogDirs for ${interval.name}`, results[at]?.errorCode ?? -1, refusals)
      })
    },
  },
})

function allPartitions({ metadata }: Model): readonly Address[] {
  return [...metadata.partitions.values()].map(({ topicId, index }) => ({
    topic: metadata.topics.get(topicId)!,
    index,
  }))
}

function movesOf({ dirs }: FactOf<'AlterReplicaLogDirsRequest'>['body']) {
  return dirs.flatMap(({ path, topics }) =>
    topics.flatMap(({ name: topic, partitions }) => partitions.map((index) => ({ path, topic, index }))),
  )
}

function checkDescribed(intervals: Intervals, model: Model, fact: Described, address: Address): Outcome {
  const { topic, index } = address
  const { name, before } = intervals.partition(model, fact, address) ?? {}
  const node = model.node(fact.node)
  // The replica of a deleted topic with the same name may still be listed.
  if (name === undefined || (before === undefined && node.replicas.has(name))) return undefined
  const isRequested =
    fact.request.body.topics?.some((one) => one.topic === topic && one.partitions.includes(index)) ?? true
  const described = fact.body.results[0]!.topics.find((one) => one.name === topic)?.partitions.find(
    (one) => one.partitionIndex === index,
  )
  if ((described !== undefined) !== (isRequested && before !== undefined)) {
    return `DescribeLogDirs ${described === undefined ? 'omits' : 'unexpectedly lists'} ${name}`
  }
  if (described === undefined || before === undefined) return true
  const { replica } = before
  // Segments below the log start may have been removed in the meantime.
  if (replica.isSwapping || replica.endOffset !== before.endOffset) return undefined
  const disk = node.disk()
  const bytes = disk.numbered(name, 'log').reduce((sum, file) => sum + disk.read(name, file.name)!.length, 0)
  return checkBetween(
    `DescribeLogDirs returned for ${name} the size`,
    described.partitionSize,
    bytes,
    replica.startOffset > 0 ? Infinity : bytes,
  )
}
