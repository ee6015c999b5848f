/** The control API in this process, and a client for it that can send any header. */

import { once } from 'node:events'
import { type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import { ControlledCluster, type ControlOptions } from '../../src/testing/control/controlled-cluster.ts'
import { type ServerOptions, serveControl } from '../../src/testing/control/server.ts'

/** `line` is a method and a path. A body that is text is sent as it is. */
export async function callControl(url: string, line: string, body?: unknown, more: Record<string, string> = {}) {
  const [method, path] = line.split(' ')
  const headers = { 'content-type': 'application/json', ...more }
  const sent = request(url, { method, path, headers }).end(typeof body === 'string' ? body : JSON.stringify(body))
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  return { status: response.statusCode, body: JSON.parse(await text(response)) }
}

export async function startControl(options: Partial<ControlOptions> = {}, serving: Partial<ServerOptions> = {}) {
  const settings = { 'offsets.topic.num.partitions': '1', ...options.settings }
  const controlled = await ControlledCluster.start({
    brokers: 1,
    host: '127.0.0.1',
    port: 0,
    topics: ['orders'],
    ...options,
    settings,
  })
  const onBug = (message: string) => process.stderr.write(`${message}\n`)
  const { url, close } = await serveControl(controlled, { listen: { host: '127.0.0.1', port: 0 }, onBug, ...serving })
  const call = callControl.bind(undefined, url)
  return {
    url,
    call,
    /** Returns the body. @throws unless the call succeeds */
    ok: async (line: string, given?: unknown) => {
      const { status, body } = await call(line, given)
      if (status !== 200) throw new Error(`${line}: ${status} ${body.message}`)
      return body
    },
    cluster: async () => (await controlled.session).cluster,
    [Symbol.asyncDispose]: () => {
      close()
      return controlled.close()
    },
  }
}
