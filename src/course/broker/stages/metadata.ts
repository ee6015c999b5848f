/** Stage 1: frames, ApiVersions and Metadata. */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { encodeRequest } from '../../../protocol/headers.ts'
import {
  asInLine,
  expectMetadata,
  expectVersions,
  listsVersions,
  NO_SOFTWARE,
  type Versions,
} from '../checks/descriptions.ts'
import type { Stage } from '../checks/stage.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, Mistake } from '../mistake.ts'

const versions: Versions = [
  [apis.apiVersions, 0],
  [apis.metadata, 1],
]

export const metadata: Stage = {
  number: 1,
  handout: '1-metadata',
  title: inBoth('ApiVersions and Metadata', 'ApiVersions와 Metadata'),
  brokers: 1,
  checks: [
    listsVersions(versions),
    {
      title: inBoth(
        'kcat and kafkajs start with a newer ApiVersions',
        'kcat과 kafkajs가 처음 보내는 새 버전의 ApiVersions',
      ),
      run: newerVersions,
    },
    {
      title: inBoth(
        'Metadata for all topics, some, none and unknown ones',
        'Metadata: 모든 토픽, 일부, 빈 목록, 없는 토픽',
      ),
      run: topics,
    },
    { title: inBoth('several connections, and frames in pieces', '여러 연결과 조각난 프레임'), run: pieces },
    { title: inBoth('many requests at once', '한꺼번에 오는 여러 요청'), run: pipeline },
    { title: inBoth('clients that misbehave', '잘못 동작하는 클라이언트'), run: badClients },
  ],
}

async function newerVersions(cluster: Cluster): Promise<void> {
  const why = inBoth(
    'An ApiVersions request that is too new gets the response of version 0 with the error 35, so that the client can ask again.',
    '버전이 너무 높은 ApiVersions에는 오류 35를 담은 버전 0 응답을 보내야 클라이언트가 다시 물을 수 있습니다.',
  )
  for (const version of [3, 2]) {
    const connection = cluster.connect()
    const software = { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.0.2' }
    const reply = await connection.send(apis.apiVersions, version, software, { responseVersion: 0 }).reply(why)
    expectFields(reply, { errorCode: errorCode.UNSUPPORTED_VERSION }, why)
    expectVersions(reply, versions)
    expectVersions(await connection.send(apis.apiVersions, 0, NO_SOFTWARE).reply(why), versions)
  }
}

async function topics(cluster: Cluster): Promise<void> {
  const all = inBoth(
    'A null array asks for all topics of the latest line, and no others.',
    'null 배열은 마지막 줄에 있는 모든 토픽을 뜻합니다.',
  )
  const named = inBoth(
    'The response has exactly the topics of the request. A string’s length counts bytes.',
    '응답에는 요청한 토픽만, 빠짐없이 있어야 합니다. 문자열의 길이는 바이트 수입니다.',
  )
  await cluster.create('orders', [1, 1, 1])
  await cluster.create('payments', [1])
  await expectMetadata(cluster, 1, null, all)
  await expectMetadata(cluster, 1, ['payments'], named)
  await expectMetadata(
    cluster,
    1,
    [],
    inBoth('An empty array asks for no topics.', '빈 배열은 어떤 토픽도 요청하지 않는다는 뜻입니다.'),
  )
  await expectMetadata(cluster, 1, ['refunds', 'orders'], named)
  await expectMetadata(cluster, 1, ['주문'], named)
  await expectMetadata(cluster, 1, null, all)
  await cluster.create('refunds', [1, 1])
  await expectMetadata(cluster, 1, null, asInLine('refunds'))
}

async function pieces(cluster: Cluster): Promise<void> {
  const concurrent = inBoth(
    'Another connection is open and has sent a part of a request. It must not hold up this one.',
    '요청의 일부만 보낸 다른 연결이 열려 있습니다. 그 때문에 이 연결이 멈추면 안 됩니다.',
  )
  const slow = cluster.connect()
  const pending = slow.send(apis.metadata, 1, { topics: [{ name: 'orders' }] }, { isHeld: true })
  const { request } = pending.exchange
  let start = 0
  for (const end of [2, 7, request.length - 3, request.length]) {
    slow.write(request.subarray(start, end))
    start = end
    // The round trip gives the broker time to read the piece.
    await cluster.client().send(apis.apiVersions, 0, NO_SOFTWARE).reply(concurrent)
  }
  await pending.reply(
    inBoth(
      'The request was sent in four pieces. Collect bytes until the frame is whole.',
      '이 요청은 네 조각으로 전송되었습니다. 프레임이 완성될 때까지 바이트를 모으세요.',
    ),
  )
}

async function pipeline(cluster: Cluster): Promise<void> {
  const why = inBoth(
    'The request arrived together with others, whose clientId is null, empty or long. One read can bring several frames.',
    '이 요청은 clientId가 null이거나 비었거나 긴 다른 요청과 함께 도착했습니다. 한 번 읽을 때 프레임이 여러 개 올 수 있습니다.',
  )
  const connection = cluster.connect()
  const sent = ['samsa', null, '', '가게'.repeat(100), 'samsa'].map((clientId) =>
    connection.send(apis.metadata, 1, { topics: [{ name: 'payments' }] }, { clientId, isHeld: true }),
  )
  connection.write(Buffer.concat(sent.map(({ exchange }) => exchange.request)))
  for (const pending of sent) {
    const reply = await pending.reply(why)
    expectFields(
      { exchange: reply.exchange, topics: reply.topics.map(({ name }) => name) },
      { topics: ['payments'] },
      why,
    )
  }
}

async function badClients(cluster: Cluster): Promise<void> {
  const whole = encodeRequest(apis.metadata, 1, 1, 'samsa', { topics: [{ name: 'orders' }] })
  const cut = Buffer.from(whole.subarray(0, -4))
  cut.writeInt32BE(cut.length - 4)
  const unknown = Buffer.from(whole)
  unknown.writeInt16BE(999, 4)
  const newer = Buffer.from(whole)
  newer.writeInt16BE(99, 6)
  const requests = [
    { bytes: unknown, what: inBoth('a request with the key 999', '키가 999인 요청') },
    { bytes: newer, what: inBoth('a Metadata request of version 99', '버전이 99인 Metadata 요청') },
    {
      bytes: cut,
      what: inBoth('a Metadata request that ends within a topic’s name', '토픽 이름 중간에서 끝나는 Metadata 요청'),
    },
  ]
  for (const { bytes, what } of requests) {
    cluster.story.push(inBoth(`A client sends ${what.en}.`, `클라이언트가 ${what.ko}을 보냄.`))
    const connection = cluster.connect()
    connection.write(bytes)
    if (await cluster.patience.until(() => connection.isClosed)) continue
    throw new Mistake(
      inBoth(
        `After ${what.en}, close the connection. Otherwise the client waits forever.`,
        `${what.ko}을 받으면 연결을 닫으세요. 그러지 않으면 클라이언트가 끝없이 기다립니다.`,
      ),
    )
  }
  cluster.story.push(inBoth('A client crashes in the middle of a request.', '클라이언트가 요청을 보내다가 죽음.'))
  const crashing = cluster.connect()
  await crashing.send(apis.apiVersions, 0, NO_SOFTWARE).reply()
  crashing.write(whole.subarray(0, 9))
  await cluster.client().send(apis.apiVersions, 0, NO_SOFTWARE).reply()
  crashing.reset()
  const why = inBoth(
    'The broker must keep serving the other clients.',
    '다른 클라이언트의 요청은 계속 처리해야 합니다.',
  )
  for (const connection of [cluster.connect(), cluster.client()])
    await connection.send(apis.apiVersions, 0, NO_SOFTWARE).reply(why)
}
