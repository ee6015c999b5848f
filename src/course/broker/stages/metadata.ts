/** Stage 1: frames, ApiVersions and Metadata. */

import { inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { encodeRequest } from '../../../protocol/headers.ts'
import { asInLine, expectMetadata, listsVersions, type Versions } from '../checks/descriptions.ts'
import type { Stage } from '../checks/stage.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { connectAll, expectClosed } from '../disturbances/disturb-request.ts'
import { explained, Mistake } from '../mistake.ts'

const versions: Versions = [
  [apis.apiVersions, 0],
  [apis.metadata, 1],
]

const IDLE_CONNECTIONS = 70

export const metadata: Stage = {
  number: 1,
  handout: '1-metadata',
  title: inBoth('ApiVersions and Metadata', 'ApiVersions와 Metadata'),
  brokers: 1,
  checks: [
    listsVersions(versions),
    {
      title: inBoth(
        'Metadata for all topics, some, none and unknown ones',
        'Metadata: 모든 토픽, 일부, 빈 목록, 없는 토픽',
      ),
      run: topics,
    },
    {
      title: inBoth('many idle connections, and requests without sense', '쉬고 있는 많은 연결과 말이 안 되는 요청'),
      run: badClients,
    },
    { title: inBoth('a line in pieces, and the controller’s end', '조각난 줄과 컨트롤러의 종료'), run: controller },
  ],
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
  await cluster.create('orders', [1])
  for (const names of [null, ['order', 'orders', 'refunds']])
    await expectMetadata(cluster, 1, names, asInLine('orders'))
}

async function badClients(cluster: Cluster): Promise<void> {
  await connectAll(cluster, IDLE_CONNECTIONS)
  const whole = encodeRequest(apis.metadata, 1, 1, '', { topics: [{ name: 'orders' }] })
  const changed = (at: number, size: number, value: number): Buffer => {
    const bytes = Buffer.from(whole)
    bytes.writeIntBE(value, at, size)
    return bytes
  }
  const requests = [
    [changed(4, 2, 999), inBoth('a request with the key 999', '키가 999인 요청')],
    [changed(0, 4, -5), inBoth('a request with the size −5', 'size가 −5인 요청')],
    [Buffer.alloc(4), inBoth('a request with the size 0', 'size가 0인 요청')],
    [changed(12, 2, 500), inBoth('a request that ends within its clientId', 'clientId 중간에서 끝나는 요청')],
    [
      changed(14, 4, 100_000),
      inBoth('a request with fewer topics than its count says', '토픽이 적힌 개수보다 적은 요청'),
    ],
    [changed(18, 2, 10), inBoth('a request that ends within a topic’s name', '토픽 이름 중간에서 끝나는 요청')],
  ] as const
  for (const [bytes, what] of requests) await expectClosed(cluster, bytes, what)
  cluster.closeClients()
}

async function controller(cluster: Cluster): Promise<void> {
  await explained(
    cluster.publish([1], true),
    inBoth(
      'The controller’s line was sent in pieces. Collect bytes until \\n.',
      '컨트롤러의 줄을 여러 조각으로 보냈습니다. \\n이 올 때까지 바이트를 모으세요.',
    ),
  )
  if (await cluster.program(1).dismiss()) return
  throw new Mistake(
    inBoth(
      'The controller has closed its connection, and the broker has not exited.',
      '컨트롤러가 연결을 닫았는데 브로커가 종료하지 않았습니다.',
    ),
  )
}
