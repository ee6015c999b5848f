/** The offsets that groups commit, in stage 4. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { findCoordinator } from '../checks/producers.ts'
import type { Partition } from '../client/partition.ts'
import { commitOffsets, fetchOffsets } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, explained, lines } from '../mistake.ts'

const { NONE } = errorCode
const UNCOMMITTED = { committedOffset: -1, metadata: '' }

export async function groups(cluster: Cluster): Promise<void> {
  const partitions = [...(await cluster.create('orders', [1, 1])), ...(await cluster.create('refunds', [1]))]
  const shop = 'shop'
  const warehouse = '창고/night "shift"'
  const { commit, compare } = commitsOf(cluster, partitions, [shop, warehouse, 'newcomer'])
  await findCoordinator(cluster, cluster.client()).reply()
  await compare(
    inBoth(
      'Without a commit the offset is −1, so that the consumer chooses where to start.',
      '커밋이 없으면 오프셋은 −1이어야 컨슈머가 시작 위치를 정합니다.',
    ),
  )
  await commit(shop, 0, 7, 'first')
  await commit(warehouse, 0, 5_000_000_000, '두 줄\nof text')
  await commit(shop, 1, 9, 'a')
  await commit(shop, 1, 0, null)
  await commit(shop, 0, 3, 'rewound')
  await cluster.restart()
  const durable = inBoth(
    'A commit must survive a restart. Otherwise the group processes its records again.',
    '커밋은 재시작한 뒤에도 남아야 합니다. 그러지 않으면 그룹이 레코드를 다시 처리합니다.',
  )
  await compare(durable)
  await commit(warehouse, 1, Number.MAX_SAFE_INTEGER, 'long '.repeat(600))
  await commit(warehouse, 1, 1, '')
  const shrunk = inBoth(
    'The last commit before the restart was shorter than the one that it replaced.',
    '재시작 직전의 커밋은 그것이 대신한 커밋보다 짧았습니다.',
  )
  await explained(cluster.restart(), shrunk)
  await compare(lines(durable, shrunk))
  // A later commit could save an earlier one along with it, so each kind is the last before a kill.
  for (const [index, offset, metadata] of [
    [2, 4, ''],
    [0, 3, 'other metadata'],
    [0, 2, 'other metadata'],
    [0, 0, null],
  ] as const) {
    await commit(shop, index, offset, metadata)
    await cluster.restart()
    await compare(durable)
  }
  const [refused] = await fetchOffsets(cluster.client(), shop, await cluster.create('orders', [1])).reply()
  expectFields(
    refused!,
    UNCOMMITTED,
    inBoth('A commit that got the error 3 must not be stored.', '오류 3을 받은 커밋은 저장하면 안 됩니다.'),
  )
}

/** Commits for these groups, and compares all their offsets with the latest commits. */
function commitsOf(cluster: Cluster, partitions: readonly Partition[], names: readonly string[]) {
  const places = partitions.map(({ place }) => place)
  const wanted = new Map(names.map((group) => [group, places.map(() => UNCOMMITTED)]))
  const compare = async (why: Bilingual): Promise<void> => {
    for (const [group, offsets] of wanted) {
      const replies = await fetchOffsets(cluster.client(), group, places).reply()
      for (const [index, reply] of replies.entries()) expectFields(reply, { errorCode: NONE, ...offsets[index]! }, why)
    }
  }
  const commit = async (group: string, index: number, offset: number, metadata: string | null): Promise<void> => {
    const { name } = partitions[index]!
    cluster.story.push(
      inBoth(`The group ${group} commits ${offset} for ${name}.`, `${group} 그룹이 ${name}의 오프셋 ${offset} 커밋.`),
    )
    const parts = [{ topic: 'nowhere', index: 0 }, { topic: 'orders', index: 2 }, places[index]!].map((place) => ({
      ...place,
      offset,
      metadata,
    }))
    const [noTopic, noPartition, reply] = await commitOffsets(cluster.client(), group, parts).reply()
    const why = inBoth(
      'A commit fails only for a partition that does not exist.',
      '커밋은 존재하지 않는 파티션에서만 실패합니다.',
    )
    expectFields(reply!, { errorCode: NONE }, why)
    for (const unknown of [noTopic, noPartition])
      expectFields(unknown!, { errorCode: errorCode.UNKNOWN_TOPIC_OR_PARTITION }, why)
    wanted.get(group)![index] = { committedOffset: offset, metadata: metadata ?? '' }
    await compare(
      inBoth(
        'The latest commit of each group, topic and partition counts, and no other.',
        '그룹, 토픽, 파티션마다 마지막 커밋만 유효합니다.',
      ),
    )
  }
  return { commit, compare }
}

/** They differ only in what a file's name, a line of text or a key made by joining would lose. */
const GROUP_NAMES = [
  'a',
  'A',
  'a ',
  'are',
  '',
  '..',
  '__proto__',
  'long'.repeat(80),
  '🛒',
  ...[...'/_ :|,=-\t\n\\\0'].map((sign) => `a${sign}b`),
]

export async function anyText(cluster: Cluster): Promise<void> {
  const partitions = [...(await cluster.create('turns', [1])), ...(await cluster.create('returns', [1]))]
  const why = inBoth(
    'A group’s name and the metadata can be any text, and each partition of a commit has its own.',
    '그룹 이름과 메타데이터는 어떤 문자열이든 될 수 있고, 한 커밋의 파티션마다 값이 따로 있습니다.',
  )
  const commits = GROUP_NAMES.map((group, index) => ({
    group,
    parts: partitions.map(({ place }, at) => ({ ...place, offset: 2 * index + at, metadata: group.repeat(at + 1) })),
  }))
  for (const { group, parts } of commits)
    for (const reply of await explained(commitOffsets(cluster.client(), group, parts).reply(), why))
      expectFields(reply, { errorCode: NONE }, why)
  await explained(cluster.restart(), why)
  for (const { group, parts } of commits)
    for (const [at, reply] of (await fetchOffsets(cluster.client(), group, parts).reply(why)).entries())
      expectFields(reply, { errorCode: NONE, committedOffset: parts[at]!.offset, metadata: parts[at]!.metadata }, why)
}
