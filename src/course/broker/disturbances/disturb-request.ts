/** What can happen to a request that a broker answers at once. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { roundTrip } from '../checks/descriptions.ts'
import type { Connection, Pending } from '../client/connection.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { piecesOf } from '../delivery.ts'
import { type Exchange, Mistake } from '../mistake.ts'
import type { RequestScene } from './requests.ts'

const PIPELINED = 40
const CROWD = { clients: 8, volleys: 8, requests: 5 } as const
/** A race between a broker's threads shows only in some volleys. */
const KILLED_CROWD = { clients: 32, volleys: 12 } as const
/** More than the systems' buffers for one connection hold. */
const UNREAD_BYTES = 8_000_000

export async function inPieces({ cluster, send, audit }: RequestScene): Promise<void> {
  const concurrent = inBoth(
    'Another connection has sent a part of a request. It must not hold up this one.',
    '요청의 일부만 보낸 다른 연결이 있습니다. 그 때문에 이 연결이 멈추면 안 됩니다.',
  )
  const slow = cluster.connect()
  const { sent, bytes } = slow.withhold(() => send(slow))
  for (const piece of piecesOf(bytes)) {
    await slow.deliver(piece)
    await send(cluster.client()).reply(concurrent)
  }
  await sent.reply()
  await audit?.()
}

export async function pipelined({ cluster, send, audit }: RequestScene): Promise<void> {
  const connection = cluster.connect()
  const { sent, bytes } = connection.withhold(() =>
    Array.from({ length: PIPELINED }, (_, index) => send(connection, index === 2)),
  )
  // The last read ends within a frame.
  connection.write(bytes.subarray(0, -3))
  for (const pending of sent.slice(0, -1)) await pending.reply()
  connection.write(bytes.subarray(-3))
  await sent.at(-1)!.reply()
  await audit?.()
}

export async function inCrowd({ cluster, send, audit }: RequestScene): Promise<void> {
  const clients = await connectAll(cluster, CROWD.clients)
  for (let volley = 0; volley < CROWD.volleys; volley++) {
    const isLarge = (index: number) => audit !== undefined && index === volley
    await inVolley(clients, (client) =>
      Array.from({ length: CROWD.requests }, (_, index) => send(client, isLarge(index))),
    )
  }
  await audit?.()
}

/** The kill follows each volley, because a later write could mend what the volley has left in the files. */
export async function killedAfterCrowd({ cluster, send, audit }: RequestScene): Promise<void> {
  for (let volley = 0; volley < KILLED_CROWD.volleys; volley++) {
    cluster.story.length = 0
    cluster.patience.beginCheck()
    await inVolley(await connectAll(cluster, KILLED_CROWD.clients), (client) => [send(client)])
    await cluster.restart()
    await audit!()
  }
}

/** Prepares the requests of all clients first, so that they arrive together. */
async function inVolley(
  clients: readonly Connection[],
  requestsOf: (client: Connection) => readonly Pending<unknown>[],
): Promise<void> {
  const held = clients.map((client) => client.withhold(() => requestsOf(client)))
  for (const [index, { bytes }] of held.entries()) clients[index]!.write(bytes)
  for (const pending of held.flatMap(({ sent }) => sent)) await pending.reply()
}

/** Connects one client after the other, because a broker's queue of new connections may be short. */
export async function connectAll(cluster: Cluster, count: number): Promise<readonly Connection[]> {
  const clients: Connection[] = []
  for (let open = 0; open < count; open++) {
    clients.push(cluster.connect())
    await roundTrip(
      clients[open]!,
      inBoth(
        `${open} other connections are open and idle. None may hold up this one.`,
        `다른 연결 ${open}개가 열린 채 쉬고 있습니다. 그 때문에 이 연결이 멈추면 안 됩니다.`,
      ),
    )
  }
  return clients
}

export async function unread({ cluster, partition, send }: RequestScene): Promise<void> {
  const first = send(cluster.client(), true)
  await first.reply()
  const slow = cluster.connect()
  const sent: Pending<unknown>[] = []
  await slow.withoutReading(async () => {
    while (sent.length * first.exchange.response!.length < UNREAD_BYTES) {
      sent.push(send(slow, true))
      await send(cluster.client()).reply()
    }
    await cluster.patience.sleep(0.3)
    await send(cluster.connect()).reply()
    // These need a lock that readers may share.
    await cluster.publish()
    if (partition.end > 0) await partition.write(cluster.client())
  })
  for (const pending of sent) await pending.reply()
}

export async function unreadable({ cluster, send, audit, mayIgnoreBody }: RequestScene): Promise<void> {
  const model = send(cluster.client())
  await model.reply()
  for (const [bytes, what] of spoiled(model.exchange, mayIgnoreBody)) {
    await expectClosed(cluster, bytes, what)
    await send(cluster.client()).reply()
  }
  await audit?.()
}

function spoiled({ api, request }: Exchange, mayIgnoreBody = false): readonly (readonly [Uint8Array, Bilingual])[] {
  const cut = Buffer.from(request.subarray(0, mayIgnoreBody ? 10 : -10))
  cut.writeInt32BE(cut.length - 4)
  const versions = (api === apis.apiVersions ? [] : [99, -1]).map((version) => {
    const bytes = Buffer.from(request)
    bytes.writeInt16BE(version, 6)
    return [bytes, inBoth(`${api.name} in version ${version}`, `버전이 ${version}인 ${api.name} 요청`)] as const
  })
  return [
    ...versions,
    [cut, inBoth(`${api.name} in a frame that ends too early`, `프레임이 너무 일찍 끝나는 ${api.name} 요청`)],
  ]
}

/** Sends a request that no broker can answer. */
export async function expectClosed(cluster: Cluster, bytes: Uint8Array, what: Bilingual): Promise<void> {
  cluster.story.push(inBoth(`A client sends ${what.en}.`, `클라이언트가 ${what.ko}을 보냄.`))
  const connection = cluster.connect()
  connection.write(bytes)
  if (await cluster.patience.until(() => connection.isClosed)) return roundTrip(cluster.client())
  throw new Mistake(
    inBoth(
      `After ${what.en}, close the connection. Otherwise the client waits forever.`,
      `${what.ko}을 받으면 연결을 닫으세요. 그러지 않으면 클라이언트가 끝없이 기다립니다.`,
    ),
  )
}

export async function abandoned({ cluster, send, audit }: RequestScene): Promise<void> {
  for (const leave of ['reset', 'close'] as const) {
    const [halfway, hasty] = await connectAll(cluster, 2)
    cluster.story.push(
      inBoth(
        'One client leaves in the middle of a request, and one before its responses.',
        '한 클라이언트는 요청 도중에, 다른 하나는 응답을 받기 전에 떠남.',
      ),
    )
    await halfway!.deliver(halfway!.withhold(() => send(halfway!)).bytes.subarray(0, -3))
    halfway![leave]()
    hasty!.write(hasty!.withhold(() => [send(hasty!, true), send(hasty!), send(hasty!)]).bytes)
    hasty![leave]()
    for (const connection of [cluster.connect(), cluster.client()]) await send(connection).reply()
  }
  await audit?.()
}

export async function beyondElection({ cluster, partition, send }: RequestScene): Promise<void> {
  const connection = cluster.connect()
  await send(connection).reply()
  const { sent, bytes } = connection.withhold(() => send(connection))
  await connection.deliver(bytes.subarray(0, 6))
  await cluster.elect(partition, 2, cluster.ids)
  connection.write(bytes.subarray(6))
  await sent.reply()
}
