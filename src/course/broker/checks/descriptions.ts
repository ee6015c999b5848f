/** What a broker says about itself and the cluster. Several stages check it. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { type Api, apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Decoded } from '../../../protocol/schema.ts'
import type { Connection } from '../client/connection.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, fixedValue, Mistake, type Reply } from '../mistake.ts'
import type { Check } from './stage.ts'

export type Versions = readonly (readonly [api: Api, version: number])[]

export const NO_SOFTWARE = { clientSoftwareName: '', clientSoftwareVersion: '' } as const

export function listsVersions(versions: Versions): Check {
  const names = versions.map(([{ name }]) => name).join(', ')
  return {
    title: inBoth(`ApiVersions lists ${names}`, `ApiVersions에 ${names} 포함`),
    async run(cluster) {
      const reply = await cluster.client().send(apis.apiVersions, 0, NO_SOFTWARE).reply()
      expectFields(reply, { errorCode: errorCode.NONE }, inBoth('Version 0 must succeed.', '버전 0은 성공해야 합니다.'))
      expectVersions(reply, versions)
      for (const version of [3, 2, 1, 4]) await expectRefusedVersion(cluster, version, versions)
    },
  }
}

async function expectRefusedVersion(cluster: Cluster, version: number, versions: Versions): Promise<void> {
  const why = inBoth(
    'An ApiVersions request that is too new gets the response of version 0 with the error 35, so that the client can ask again.',
    '버전이 너무 높은 ApiVersions에는 오류 35를 담은 버전 0 응답을 보내야 클라이언트가 다시 물을 수 있습니다.',
  )
  const software = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.0.2' }
  const reply = await cluster.client().send(apis.apiVersions, version, software, { responseVersion: 0 }).reply(why)
  expectFields(reply, { errorCode: errorCode.UNSUPPORTED_VERSION }, why)
  expectVersions(reply, versions)
  await roundTrip(cluster.client(), why)
}

/** Checks that the broker serves this connection. */
export async function roundTrip(connection: Connection, why?: Bilingual): Promise<void> {
  await connection.send(apis.apiVersions, 0, NO_SOFTWARE).reply(why)
}

export function expectVersions(
  { apiKeys, exchange }: Decoded<typeof apis.apiVersions.response> & Reply,
  versions: Versions,
): void {
  for (const [{ key, name }, version] of versions) {
    const entries = apiKeys.filter(({ apiKey }) => apiKey === key)
    const why = inBoth(
      `ApiVersions must list ${name} (key ${key}) once, with version ${version}. A client sends only what is listed, in the highest version.`,
      `ApiVersions에는 ${name}(키 ${key}) 항목이 버전 ${version}(으)로 한 번 있어야 합니다. 클라이언트는 목록에 있는 요청만, 가장 높은 버전으로 보냅니다.`,
    )
    if (entries.length !== 1) throw new Mistake(why, [exchange])
    expectFields({ exchange, ...entries[0]! }, { maxVersion: version, minVersion: version }, why)
  }
}

/** Asks a broker about these topics, or about all, and compares the response with the controller's state. */
export async function expectMetadata(
  cluster: Cluster,
  id: number,
  names: readonly string[] | null,
  why: Bilingual,
): Promise<void> {
  const asked = names?.map((name) => ({ name })) ?? null
  const { exchange, brokers, controllerId, topics } = await cluster
    .client(id)
    .send(apis.metadata, 1, { topics: asked })
    .reply()
  expectFields(
    { exchange, brokers: brokers.map(({ nodeId, host, port }) => `${nodeId} at ${host}:${port}`).sort() },
    { brokers: cluster.brokersFor(id).map((each) => `${each.id} at ${each.host}:${each.port}`) },
    inBoth(
      'Clients connect to the brokers that Metadata names. Use the addresses of the controller’s line.',
      '클라이언트는 Metadata에 있는 브로커에 연결합니다. 컨트롤러가 보낸 줄의 주소를 쓰세요.',
    ),
  )
  for (const { rack } of brokers) expectFields({ exchange, rack }, { rack: null }, fixedValue)
  const own = inBoth(
    'kafkajs asks the broker in controllerId for a producer id. Name the one that responds.',
    'kafkajs는 controllerId의 브로커에 프로듀서 ID를 요청합니다. 응답하는 브로커 자신의 ID를 넣으세요.',
  )
  expectFields({ exchange, controllerId }, { controllerId: id }, own)
  const wanted = names ?? [...new Set(cluster.partitions.map(({ topic }) => topic))]
  expectFields({ exchange, topics: topics.map(({ name }) => name).sort() }, { topics: wanted.toSorted() }, why)
  for (const topic of topics) {
    const partitions = cluster.partitions.filter((each) => each.topic === topic.name)
    if (partitions.length > 0) expectFields({ exchange, ...topic }, { isInternal: false }, fixedValue)
    const found = topic.partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex)
    expectFields(
      { exchange, errorCode: topic.errorCode, partitions: found.map(({ partitionIndex }) => partitionIndex) },
      {
        errorCode: partitions.length > 0 ? errorCode.NONE : errorCode.UNKNOWN_TOPIC_OR_PARTITION,
        partitions: partitions.map(({ index }) => index),
      },
      partitions.length > 0
        ? asInLine(topic.name!)
        : inBoth(`The topic ${topic.name} does not exist.`, `${topic.name} 토픽은 존재하지 않습니다.`),
    )
    for (const { index, name, leader, isr } of partitions) {
      const { replicaNodes, isrNodes, ...entry } = found[index]!
      expectFields(
        { exchange, ...entry, replicaNodes: replicaNodes.toSorted(), isrNodes: isrNodes.toSorted() },
        { errorCode: errorCode.NONE, leaderId: leader, replicaNodes: [...cluster.ids], isrNodes: isr.toSorted() },
        asInLine(name),
      )
    }
  }
}

export function asInLine(name: string): Bilingual {
  return inBoth(
    `Metadata must describe ${name} as the controller’s latest line does.`,
    `Metadata의 ${name} 정보는 컨트롤러가 마지막으로 보낸 줄과 같아야 합니다.`,
  )
}
