import { describe, expect, test } from 'vitest'
import { apis } from '../../../src/protocol/apis.ts'
import { encodeRequest } from '../../../src/protocol/headers.ts'
import type { ServerRequest } from '../../../src/wire/exchange.ts'
import { ServerConnection } from '../../../src/wire/server-connection.ts'
import { TestConnection } from './fixture.ts'

const records = Uint8Array.from({ length: 20_000 }, (_, index) => index)
const produce = encodeRequest(apis.produce, 9, 1, 'c', {
  acks: 1,
  timeoutMs: 0,
  topicData: [{ name: 't', partitionData: [{ index: 0, records }] }],
})

function serve(hasRoom = true) {
  const lent = new Set<Uint8Array>()
  const buffers = {
    take: (bytes: number) => (hasRoom ? [...lent.add(new Uint8Array(bytes))].at(-1) : undefined),
    isLent: (buffer: Uint8Array) => lent.has(buffer),
    give: (buffer: Uint8Array) => void lent.delete(buffer),
    close: () => lent.clear(),
  }
  const connection = new TestConnection()
  const requests: ServerRequest[] = []
  const waiting: Uint8Array[] = []
  const handler = {
    waits: (frame: Uint8Array) => waiting.push(frame),
    request: (request: ServerRequest) => requests.push(request),
    malformed: () => undefined,
    closed: () => undefined,
  }
  const server = new ServerConnection(connection, handler, { background: { openBuffers: () => buffers } })
  connection.owner = server
  return { connection, server, requests, waiting, lent }
}

const isWhole = ({ bytes }: ServerRequest): boolean => Buffer.compare(bytes, produce.subarray(4)) === 0

describe('shared memory', () => {
  test('holds a large Produce request until its response', () => {
    const { connection, requests, lent } = serve()
    connection.deliver(produce)
    expect(isWhole(requests[0]!)).toBe(true)
    expect(lent.has(requests[0]!.bytes)).toBe(true)
    requests[0]!.reply('none')
    expect(lent.size).toBe(0)
  })

  test('lets the handler see a request early, but only behind one that pauses the pipeline', () => {
    const { connection, requests, waiting } = serve()
    connection.deliver(produce)
    connection.deliver(produce)
    requests[1]!.pausePipeline()
    connection.deliver(produce)
    expect([requests.length, waiting.length]).toEqual([2, 1])
    requests[1]!.resumePipeline()
    expect(requests[2]!.bytes).toBe(waiting[0])
  })

  test('is not needed to receive such a request', () => {
    const { connection, requests } = serve(false)
    connection.deliver(produce)
    expect(isWhole(requests[0]!)).toBe(true)
  })

  test('is returned only when the socket has closed, because until then it may read into a frame', () => {
    const { connection, server, lent } = serve()
    connection.deliver(produce)
    connection.deliver(produce.subarray(0, 18_000))
    server.close()
    expect(lent.size).toBe(2)
    server.closed(undefined)
    expect(lent.size).toBe(0)
  })

  test.each([4, 1000])(
    'is not used for another request, whose handler may keep it, in pieces of %i bytes',
    (pieceBytes) => {
      const { connection, requests, lent } = serve()
      connection.deliver(encodeRequest(apis.metadata, 9, 2, 'c'.repeat(20_000), { topics: [] }), pieceBytes)
      expect(requests).toHaveLength(1)
      expect(lent.size).toBe(0)
    },
  )

  test('is not lent to a peer that is not trusted yet', () => {
    const { connection, server, requests, lent } = serve()
    server.restrict(100_000)
    connection.deliver(produce)
    expect(requests).toHaveLength(1)
    expect(lent.size).toBe(0)
  })

  test('does not reach the handler of a bare frame', () => {
    const { connection, server, requests, lent } = serve()
    server.expectBareFrames(true)
    connection.deliver(produce)
    for (const buffer of lent) buffer.fill(0)
    expect(isWhole(requests[0]!)).toBe(true)
  })
})
