/**
 * A connection to a student's broker. Unlike samsa's client it negotiates nothing and retries nothing, and it keeps the bytes
 * of each exchange. Whatever is wrong with a frame becomes a `Mistake`.
 */

import { connect, type Socket } from 'node:net'
import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import type { Api } from '../../../protocol/apis.ts'
import { correlationIdOf, decodeResponse, encodeRequest } from '../../../protocol/headers.ts'
import { ProtocolError } from '../../../protocol/protocol-error.ts'
import type { Decoded, Encodable, Message } from '../../../protocol/schema.ts'
import { deliver } from '../delivery.ts'
import { Frames } from '../frames.ts'
import { type Exchange, expectFields, fixedValue, lines, Mistake, type Reply } from '../mistake.ts'
import { type Patience, WAIT_SECONDS } from '../patience.ts'

export interface SendOptions {
  readonly clientId?: string | null
  readonly responseVersion?: number
  readonly hasNoResponse?: boolean
}

/** A request that was sent. */
export interface Pending<Result> {
  readonly exchange: Exchange
  /** `whyDue` says why the response must come now. @throws {Mistake} */
  reply(whyDue?: Bilingual): Promise<Result>
}

/** How long to wait for the exit of a broker that has closed a connection, because a crash is the better explanation. */
const CRASH_SECONDS = 0.3
const REQUEST_CORRELATION_AT = 8

export class Connection {
  readonly broker: number
  isClosed = false
  readonly #socket: Socket
  readonly #patience: Patience
  readonly #frames = new Frames()
  readonly #unanswered: Exchange[] = []
  /** The requests that must get no response. */
  readonly #oneWay: Exchange[] = []
  #withheld: Uint8Array[] | undefined
  #latest: Exchange | undefined
  #correlationId = 70_000
  #wasRefused = false

  constructor(broker: number, port: number, patience: Patience) {
    this.broker = broker
    this.#patience = patience
    this.#socket = connect({ port, host: '127.0.0.1', noDelay: true })
    this.#socket.on('data', (chunk: Buffer) => this.#receive(chunk))
    this.#socket.on('error', ({ code }: NodeJS.ErrnoException) => {
      this.#wasRefused = code === 'ECONNREFUSED'
    })
    this.#socket.on('close', () => {
      this.isClosed = true
      patience.notify()
    })
  }

  send<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    version: number,
    body: Encodable<Request>,
    { clientId = 'samsa', responseVersion = version, hasNoResponse = false }: SendOptions = {},
  ): Pending<Decoded<Response> & Reply> {
    const request = encodeRequest(api, version, ++this.#correlationId, clientId, body)
    const exchange: Exchange = { to: this.broker, api, version, responseVersion, request }
    const queue = hasNoResponse ? this.#oneWay : this.#unanswered
    queue.push(exchange)
    if (this.#withheld === undefined) this.write(request)
    else this.#withheld.push(request)
    const reply = async (whyDue?: Bilingual) => {
      await this.#awaitResponse(exchange, whyDue)
      const result = { exchange, ...decoded(api, exchange) }
      expectFields({ throttleTimeMs: 0, ...(result as Reply) }, { throttleTimeMs: 0 }, fixedValue)
      return result
    }
    return { exchange, reply }
  }

  write(bytes: Uint8Array): void {
    this.#socket.write(bytes)
  }

  /** Returns the bytes of the requests that `send` makes, for the caller to write. */
  withhold<Sent>(send: () => Sent): { readonly sent: Sent; readonly bytes: Buffer } {
    this.#withheld = []
    const result = { sent: send(), bytes: Buffer.concat(this.#withheld) }
    this.#withheld = undefined
    return result
  }

  /** Waits until the broker has read these bytes and all earlier ones. */
  deliver(bytes: Uint8Array = new Uint8Array()): Promise<void> {
    return deliver(this.#socket, bytes, this.#patience)
  }

  /** Reads no response during the task. */
  async withoutReading(task: () => Promise<void>): Promise<void> {
    this.#socket.pause()
    await task()
    this.#socket.resume()
  }

  close(): void {
    this.#socket.destroy()
  }

  /** Closes it as a client that crashes does. */
  reset(): void {
    this.#socket.resetAndDestroy()
  }

  async #awaitResponse(exchange: Exchange, whyDue: Bilingual | undefined): Promise<void> {
    await this.#patience.until(() => exchange.response !== undefined || this.isClosed)
    if (exchange.response !== undefined) return
    if (this.isClosed) await this.#patience.sleep(CRASH_SECONDS)
    const { rest } = this.#frames
    if (rest.length > 0) throw new Mistake(incomplete(this.#frames), [{ ...exchange, response: rest }], 'size')
    throw new Mistake(lines(this.#silence(exchange), whyDue), [exchange])
  }

  #silence({ api, version }: Exchange): Bilingual {
    const { broker } = this
    const name = `${api.name} v${version}`
    if (this.#wasRefused) {
      return inBoth(
        `Broker ${broker} does not listen on 127.0.0.1 at the port that it has registered.`,
        `브로커 ${broker}: 등록한 포트(127.0.0.1)에서 연결을 받지 않습니다.`,
      )
    }
    return this.isClosed
      ? inBoth(
          `Broker ${broker} closed the connection instead of responding to ${name}.`,
          `브로커 ${broker}: ${name}에 응답하지 않고 연결을 닫았습니다.`,
        )
      : inBoth(
          `Broker ${broker} has not responded to ${name} within ${WAIT_SECONDS} s.`,
          `브로커 ${broker}: ${WAIT_SECONDS}초 안에 ${name}에 응답하지 않았습니다.`,
        )
  }

  #receive(chunk: Buffer): void {
    this.#patience.notify()
    for (const response of this.#frames.add(chunk)) {
      const [exchange] = this.#unanswered
      if (exchange === undefined || !isResponseTo(exchange, response)) return this.#reject(this.#misplaced(response))
      exchange.response = response
      this.#latest = this.#unanswered.shift()
    }
    if (!this.#frames.isBroken) return
    const { announced, rest } = this.#frames
    const what = inBoth(
      `A response cannot have the size ${announced}. It begins with the number of bytes that follow, as an int32 with the highest byte first.`,
      `응답의 크기(${announced})가 올바르지 않습니다. 응답은 뒤따르는 바이트 수로 시작하며, 이 int32는 높은 자리 바이트부터 씁니다.`,
    )
    this.#reject(new Mistake(what, withResponse(this.#unanswered[0], rest), 'size'))
  }

  #reject(mistake: Mistake): void {
    this.#socket.pause()
    // Bytes that follow a response mean that its size was too small, which its own decoding explains better.
    const earlier = this.#latest && invalidity(this.#latest)
    this.#patience.fail(earlier ?? mistake)
  }

  #misplaced(response: Buffer): Mistake {
    const oneWay = this.#oneWay.find((each) => isResponseTo(each, response))
    if (oneWay !== undefined) {
      const what = inBoth(
        'A Produce with acks 0 got a response. The client takes it for the response to its next request.',
        'acks가 0인 Produce에 응답했습니다. 클라이언트는 이것을 다음 요청의 응답으로 여깁니다.',
      )
      return new Mistake(what, withResponse(oneWay, response))
    }
    const [first] = this.#unanswered
    if (this.#unanswered.some((each) => isResponseTo(each, response))) {
      const what = inBoth(
        'The response to a later request has overtaken the response to this one. A connection gets its responses in the order of its requests.',
        '나중 요청의 응답이 이 요청의 응답보다 먼저 왔습니다. 한 연결의 응답은 요청 순서대로 보내야 합니다.',
      )
      return new Mistake(what, [first!])
    }
    const what =
      first === undefined
        ? inBoth('The broker has sent a response that nobody waits for.', '아무도 기다리지 않는 응답을 보냈습니다.')
        : inBoth(
            'The response must repeat the correlationId of its request.',
            '응답에는 요청의 correlationId가 그대로 있어야 합니다.',
          )
    return new Mistake(what, withResponse(first, response), 'correlationId')
  }
}

/** Changes the result of a request. */
export function mapReply<From, To>({ exchange, reply }: Pending<From>, change: (result: From) => To): Pending<To> {
  return { exchange, reply: async (whyDue) => change(await reply(whyDue)) }
}

function isResponseTo({ request }: Exchange, response: Buffer): boolean {
  return correlationIdOf(request, REQUEST_CORRELATION_AT) === correlationIdOf(response, 4)
}

function withResponse(exchange: Exchange | undefined, response: Uint8Array): readonly Exchange[] {
  return exchange === undefined ? [] : [{ ...exchange, response }]
}

function decoded<Request extends Message, Response extends Message>(
  api: Api<Request, Response>,
  exchange: Exchange,
): Decoded<Response> {
  const mistake = invalidity(exchange)
  if (mistake !== undefined) throw mistake
  return decodeResponse(api, exchange.responseVersion, exchange.response!, 4).body
}

function invalidity(exchange: Exchange): Mistake | undefined {
  const { api, responseVersion, response } = exchange
  try {
    decodeResponse(api, responseVersion, response!, 4)
    return undefined
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error
    const what = inBoth(
      `The response does not have the layout of ${api.name} v${responseVersion}: ${error.message}.\nLook for the first value below that you did not mean: a field before it is missing, extra, or of another size.`,
      `응답이 ${api.name} v${responseVersion}의 형식과 다릅니다: ${error.message}.\n아래에서 의도하지 않은 첫 값을 찾으세요. 그 앞의 필드가 빠졌거나, 더 들어갔거나, 크기가 다릅니다.`,
    )
    return new Mistake(what, [exchange])
  }
}

function incomplete({ announced, rest }: Frames): Bilingual {
  if (announced === undefined)
    return inBoth('The response ends within its size.', '응답이 size 필드 중간에서 끝납니다.')
  return inBoth(
    `The response announces ${announced} bytes, but only ${rest.length - 4} have followed. The size does not count itself.`,
    `응답의 size는 ${announced}인데 ${rest.length - 4}바이트만 왔습니다. size에는 자신의 4바이트를 넣지 않습니다.`,
  )
}
