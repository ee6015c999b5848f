/** Answers of which a part is stored, on a connection whose disk and whose peer are the test. */

import { beforeEach, describe, expect, it } from 'vitest'
import { apis } from '../../../src/protocol/apis.ts'
import { encodeRequest } from '../../../src/protocol/headers.ts'
import type { ServerRequest } from '../../../src/wire/exchange.ts'
import type { ReadBudget } from '../../../src/wire/outbox.ts'
import { ServerConnection } from '../../../src/wire/server-connection.ts'
import type { WireError } from '../../../src/wire/wire-error.ts'
import { BufferPool } from '../../../src/world/buffer-pool.ts'
import { DiskError } from '../../../src/world/disk.ts'
import type { StoredBytes } from '../../../src/world/stored-bytes.ts'
import { TestConnection } from './fixture.ts'

const PIECE = 1000

/** Bytes on a disk that brings them when the test says so. */
class Stored implements StoredBytes {
  readonly length: number
  readonly reads: (readonly [position: number, bytes: number])[] = []
  readonly #fill: number
  #pending: ((error?: DiskError) => void)[] = []

  constructor(length: number, fill: number) {
    this.length = length
    this.#fill = fill
  }

  read(position: number, into: Uint8Array, done: (error: DiskError | undefined) => void): void {
    this.reads.push([position, into.length])
    this.#pending.push((error) => {
      if (error === undefined) into.fill(this.#fill)
      done(error)
    })
  }

  /** The oldest read is over. */
  bring(error?: DiskError): void {
    this.#pending.shift()!(error)
  }

  get isBeingRead(): boolean {
    return this.#pending.length > 0
  }

  bringAll(): void {
    while (this.isBeingRead) this.bring()
  }
}

/** A budget that lends what the test allows, and notes what is taken. */
class Budget implements ReadBudget {
  isScarce = false
  left = Number.MAX_SAFE_INTEGER
  taken = 0
  #waiting: (() => void)[] = []

  tryTake(bytes: number): number | undefined {
    if (bytes > this.left) return undefined
    this.taken += bytes
    return bytes
  }

  takeLater(bytes: number, taken: (bytes: number) => void): () => void {
    const turn = (): void => {
      this.taken += bytes
      taken(bytes)
    }
    this.#waiting.push(turn)
    return () => {
      this.#waiting = this.#waiting.filter((other) => other !== turn)
    }
  }

  give(bytes: number): void {
    this.taken -= bytes
  }

  get waiting(): number {
    return this.#waiting.length
  }

  serve(): void {
    for (const turn of this.#waiting.splice(0)) turn()
  }
}

let connection: TestConnection
let server: ServerConnection
let requests: ServerRequest[]
let buffers: BufferPool
let budget: Budget
let held: number[]
let closes: (WireError | undefined)[]

beforeEach(() => {
  connection = new TestConnection()
  requests = []
  held = []
  closes = []
  buffers = new BufferPool({ idleBytesMax: 1_000_000, poisons: () => true })
  budget = new Budget()
  const handler = {
    request: (request: ServerRequest) => requests.push(request),
    malformed: () => undefined,
    holds: (_requestBytes: number, unsentBytes: number) => held.push(unsentBytes),
    closed: (error: WireError | undefined) => closes.push(error),
  }
  server = new ServerConnection(connection, handler, { buffers, reads: budget, pieceBytes: PIECE })
  connection.owner = server
  ask(1)
})

function ask(id: number): void {
  connection.deliver(encodeRequest(apis.metadata, 12, id, 'tester', { topics: null }))
}

/** What was sent, as runs of equal bytes. */
function sent(): string {
  const runs: [byte: number, count: number][] = []
  for (const byte of connection.sends.flatMap((bytes) => [...bytes])) {
    const last = runs.at(-1)
    if (last?.[0] === byte) last[1]++
    else runs.push([byte, 1])
  }
  return runs.map(([byte, count]) => `${count}×${byte}`).join(' ')
}

const bytes = (count: number, fill: number): Uint8Array => new Uint8Array(count).fill(fill)
const broken = new DiskError('IO', 'log', 'log: the disk is broken')

describe('a response with a part on disk', () => {
  it('is sent whole and in order, in pieces', () => {
    const first = new Stored(2500, 2)
    const second = new Stored(700, 4)
    requests[0]!.reply([bytes(10, 1), first, bytes(20, 3), second, bytes(5, 5)])
    while (first.isBeingRead || second.isBeingRead) {
      first.bringAll()
      second.bringAll()
    }
    expect(first.reads).toEqual([
      [0, 1000],
      [1000, 1000],
      [2000, 500],
    ])
    expect(sent()).toBe('10×1 2500×2 20×3 700×4 5×5')
  })

  it('sends the bytes before a stored part together with its first piece', () => {
    const stored = new Stored(1500, 2)
    requests[0]!.reply([bytes(10, 1), stored, bytes(20, 3)])
    expect(connection.sends).toEqual([])
    stored.bring()
    stored.bring()
    expect(connection.sends.map(({ length }) => length)).toEqual([1010, 520])
  })

  it('is answered before another request is started', () => {
    const stored = new Stored(1500, 2)
    requests[0]!.reply([stored])
    ask(2)
    stored.bring()
    expect(requests).toHaveLength(1)
    stored.bring()
    expect(requests).toHaveLength(2)
  })

  it('is sent to its end if the peer has half-closed, and then the connection ends', () => {
    const stored = new Stored(1500, 2)
    requests[0]!.reply([stored])
    connection.owner.ended()
    stored.bring()
    expect(connection.hasEnded).toBe(false)
    stored.bring()
    expect([sent(), connection.hasEnded]).toEqual(['1500×2', true])
  })

  it('is sent to its end if the broker closes the connection, and then it ends', () => {
    const stored = new Stored(1500, 2)
    requests[0]!.reply([stored])
    server.close()
    connection.takesMore = false
    stored.bringAll()
    expect(connection.hasEnded).toBe(false)
    connection.owner.writable()
    expect([sent(), connection.hasEnded]).toEqual(['1500×2', true])
  })
})

describe('a peer that does not read what is sent', () => {
  let stored: Stored
  beforeEach(() => {
    stored = new Stored(10_000, 2)
    connection.takesMore = false
    connection.unsentBytes = PIECE
    requests[0]!.reply([stored])
  })

  it('has one piece read ahead, and no more', () => {
    stored.bringAll()
    expect([stored.reads.length, sent(), held.at(-1)]).toEqual([2, '1000×2', 2 * PIECE])
    connection.unsentBytes = 0
    connection.owner.writable()
    stored.bringAll()
    expect([stored.reads.length, sent()]).toEqual([3, '2000×2'])
  })

  it('has nothing read ahead, and smaller pieces, while memory is short', () => {
    budget.isScarce = true
    stored.bringAll()
    expect(stored.reads).toEqual([[0, PIECE]])
    connection.owner.writable()
    stored.bringAll()
    expect(stored.reads[1]).toEqual([PIECE, Math.ceil(PIECE / 16)])
  })

  it('holds no more memory once its connection is reset', () => {
    stored.bring()
    server.reset()
    stored.bring()
    expect([budget.taken, held.at(-1), sent()]).toEqual([0, 0, '1000×2'])
  })
})

describe('a stored part that cannot be read', () => {
  it('ends the connection, and nothing more of it is sent', () => {
    const stored = new Stored(3000, 2)
    requests[0]!.reply([bytes(10, 1), stored, bytes(20, 3)])
    stored.bring()
    stored.bring(broken)
    connection.owner.closed(undefined)
    expect([sent(), connection.wasReset, budget.taken]).toEqual(['10×1 1000×2', true, 0])
    expect(closes).toEqual([expect.objectContaining({ code: 'ANSWER_LOST', cause: broken })])
  })

  it('is not a failure if the connection has already ended', () => {
    const stored = new Stored(3000, 2)
    requests[0]!.reply([stored])
    connection.owner.closed(undefined)
    stored.bring(broken)
    expect([closes, connection.wasReset, budget.taken]).toEqual([[undefined], false, 0])
  })
})

describe('the memory for pieces', () => {
  it('is given back once the system has taken their bytes, and not before', () => {
    const stored = new Stored(1000, 2)
    connection.takesMore = false
    connection.unsentBytes = 1000
    requests[0]!.reply([stored])
    stored.bring()
    expect(buffers.takeIdle(1000)).toBeUndefined()
    connection.unsentBytes = 0
    connection.owner.writable()
    expect(buffers.takeIdle(1000)).toBeDefined()
  })

  it('is shared: a stored piece waits for its turn, but bytes in memory do not', () => {
    const stored = new Stored(1000, 2)
    budget.left = 0
    requests[0]!.reply([bytes(10, 1), stored])
    expect([stored.reads, sent()]).toEqual([[], '10×1'])
    budget.serve()
    stored.bring()
    expect([sent(), budget.taken]).toEqual(['10×1 1000×2', 0])
  })

  it('is no longer waited for once the connection has ended', () => {
    budget.left = 0
    requests[0]!.reply([new Stored(1000, 2)])
    expect(budget.waiting).toBe(1)
    server.reset()
    expect(budget.waiting).toBe(0)
  })
})
