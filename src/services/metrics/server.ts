/**
 * The HTTP endpoint that Prometheus scrapes: `GET /metrics`. It has no authentication and no TLS, and changes nothing.
 *
 * The text is streamed as fast as the scraper reads it. The number of connections, of simultaneous scrapes and their
 * duration are limited, so that scrapers cannot take much of the broker's thread or memory.
 */

import { once } from 'node:events'
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { pipeline } from 'node:stream/promises'
import { setImmediate } from 'node:timers/promises'
import type { MonitoredNode } from '../../broker/broker.ts'
import type { Address } from '../../world/network.ts'
import { CONTENT_TYPE, exposition, NAMINGS, type Naming } from './exposition.ts'
import { families } from './families/table.ts'
import { ProcessWatch } from './process-watch.ts'
import { takeReading } from './reading.ts'

export interface MetricsServerOptions {
  /** Port 0 picks a free port. */
  readonly listen: Address
  /** Returns undefined while the node is not running. */
  readonly node: () => MonitoredNode | undefined
  /** Receives unexpected errors. */
  readonly onBug: (message: string) => void
}

const CONNECTIONS_MAX = 32
const SCRAPES_MAX = 4
/** The time for sending a request, and for reading its response. */
const TIMEOUT_MS = 30_000

export class MetricsServer {
  readonly #options: MetricsServerOptions
  readonly #server: Server
  readonly #process = new ProcessWatch()
  #scrapes = 0

  private constructor(options: MetricsServerOptions) {
    this.#options = options
    this.#server = createServer({ requestTimeout: TIMEOUT_MS }, (request, response) => this.#handle(request, response))
    this.#server.maxConnections = CONNECTIONS_MAX
    this.#server.timeout = TIMEOUT_MS
  }

  /** @throws {Error} Node's error, if the address cannot be used. */
  static async start(options: MetricsServerOptions): Promise<MetricsServer> {
    const metrics = new MetricsServer(options)
    try {
      await once(metrics.#server.listen(options.listen), 'listening')
    } catch (error) {
      metrics.close()
      throw error
    }
    metrics.#server.on('error', (error) => options.onBug(`the metrics port failed: ${error.message}`))
    return metrics
  }

  get port(): number {
    return (this.#server.address() as AddressInfo).port
  }

  get url(): string {
    const { host } = this.#options.listen
    return `http://${host.includes(':') ? `[${host}]` : host}:${this.port}/metrics`
  }

  /** Ends scrapes in progress too. */
  close(): void {
    this.#process.close()
    this.#server.close()
    this.#server.closeAllConnections()
  }

  #handle({ method, url = '' }: IncomingMessage, response: ServerResponse): void {
    const [path, query] = url.split('?')
    if (path !== '/metrics') return refuse(response, 404, 'the metrics are at /metrics')
    if (method !== 'GET' && method !== 'HEAD') return refuse(response.setHeader('Allow', 'GET, HEAD'), 405, 'use GET')
    const asked = new URLSearchParams(query).get('names') ?? NAMINGS[0]
    const naming = NAMINGS.find((each) => each === asked)
    if (naming === undefined) return refuse(response, 400, `names must be ${NAMINGS.join(' or ')}`)
    const node = this.#options.node()
    if (node === undefined) return refuse(response, 503, 'the node is not running yet, or is paused; see its log')
    if (this.#scrapes >= SCRAPES_MAX) return refuse(response, 503, 'too many scrapes are in progress; try again later')
    void this.#scrape(node, naming, response)
  }

  async #scrape(node: MonitoredNode, naming: Naming, response: ServerResponse): Promise<void> {
    this.#scrapes++
    const deadline = setTimeout(() => response.destroy(), TIMEOUT_MS).unref()
    try {
      const reading = await takeReading(node, await this.#process.read())
      if (response.destroyed) return
      response.writeHead(200, { 'Content-Type': CONTENT_TYPE })
      await pipeline(paced(exposition(families, reading, naming)), response)
    } catch (error) {
      response.destroy()
      // Errors with a code come from the connection, which the scraper may close at any time.
      if (!(error instanceof Error && 'code' in error))
        this.#options.onBug(`bug: a scrape of the metrics failed: ${error}`)
    } finally {
      clearTimeout(deadline)
      this.#scrapes--
    }
  }
}

/** Lets the event loop run after each piece. */
async function* paced(pieces: Iterable<string>): AsyncGenerator<string, void> {
  for (const piece of pieces) {
    yield piece
    await setImmediate()
  }
}

function refuse(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, { 'Content-Type': 'text/plain; charset=utf-8' }).end(`${message}\n`)
}
