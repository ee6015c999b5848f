/** Servers at ports of 127.0.0.1 for the doctor to look at: brokers that say what a test has them say, and other things. */

import { once } from 'node:events'
import { createServer, type Server, type Socket } from 'node:net'
import { createServer as createTlsServer } from 'node:tls'
import { afterEach } from 'vitest'
import { type Api, apis } from '../../../src/protocol/apis.ts'
import { errorCode } from '../../../src/protocol/errors.ts'
import { decodeRequestHeader, encodeResponse } from '../../../src/protocol/headers.ts'
import type { MetadataResponseInput } from '../../../src/protocol/messages/03-metadata.ts'
import type { DescribeQuorumResponseInput } from '../../../src/protocol/messages/55-describe-quorum.ts'
import type { Encodable, Message } from '../../../src/protocol/schema.ts'
import { ZERO_UUID } from '../../../src/protocol/uuid.ts'
import { checkCluster } from '../../../src/verify/doctor/check-cluster.ts'
import type { Surroundings } from '../../../src/verify/doctor/conversation.ts'
import { Deadline } from '../../../src/verify/doctor/deadline.ts'
import type { Finding } from '../../../src/verify/doctor/finding.ts'
import type { KeyAndCertificate } from '../certificate.ts'

type Partition = NonNullable<DescribeQuorumResponseInput['topics']>[number]['partitions'][number]

/** What a broker says. */
export interface Told {
  readonly cluster?: (port: number) => MetadataResponseInput
  /** Of the metadata log; `silence`: never an answer. */
  readonly quorum?: Partition | 'silence'
  readonly minInsyncReplicas?: number
  /** Mechanisms; then nothing else is answered. */
  readonly sasl?: readonly string[]
  readonly tls?: KeyAndCertificate
  /** By default those that this list has not. */
  readonly apis?: readonly Api[]
}

/** Names of this test machine; no name server is asked. */
const lookUp = async (name: string) => {
  if (!/^(127\.0\.0\.1|localhost)$/.test(name)) throw new Error(`getaddrinfo ENOTFOUND ${name}`)
  return [{ address: '127.0.0.1', family: 4 }]
}

const surroundings = (deadlineMs = 10_000): Surroundings => ({ lookUp, deadline: new Deadline(deadlineMs) })

export function ports() {
  const servers: Server[] = []
  const sockets = new Set<Socket>()
  afterEach(async () => {
    for (const socket of sockets) socket.destroy()
    for (const server of servers.splice(0)) if (server.listening) await once(server.close(), 'close')
  })
  const listen = async (server: Server): Promise<number> => {
    servers.push(server)
    server.on('connection', (socket: Socket) => {
      sockets.add(socket.on('error', () => undefined))
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    return (server.address() as { port: number }).port
  }
  return {
    listen,
    /** A port at which nobody listens any more. */
    closed: async (): Promise<number> => {
      const port = await listen(createServer())
      await once(servers.pop()!.close(), 'close')
      return port
    },
    broker: async (told: Told = {}): Promise<number> => {
      let port = 0
      const serve = (socket: Socket) =>
        new Connection(
          socket.on('error', () => undefined),
          told,
          () => port,
        )
      const server = told.tls === undefined ? createServer(serve) : createTlsServer({ ...told.tls }, serve)
      server.on('tlsClientError', () => undefined)
      port = await listen(server)
      return port
    },
    /** What the doctor says of the cluster at a port. */
    examine: (port: number, deadlineMs = 10_000): Promise<readonly Finding[]> =>
      checkCluster({ host: 'localhost', port }, surroundings(deadlineMs)),
    surroundings,
  }
}

/** The answer about one broker, which tells its true address. */
export function alone(port: number): MetadataResponseInput {
  return { brokers: [{ nodeId: 1, host: '127.0.0.1', port }], clusterId: 'one', controllerId: 1, topics: [] }
}

class Connection {
  readonly #socket: Socket
  readonly #told: Told
  readonly #port: () => number
  #received: Buffer = Buffer.alloc(0)

  constructor(socket: Socket, told: Told, port: () => number) {
    this.#socket = socket
    this.#told = told
    this.#port = port
    socket.on('data', (chunk: Buffer) => {
      this.#received = Buffer.concat([this.#received, chunk])
      while (this.#received.length >= 4) {
        const end = 4 + this.#received.readUInt32BE(0)
        // A broker ends a connection whose first bytes are no frame.
        if (end > 1e6) return void socket.destroy()
        if (this.#received.length < end) return
        const frame = this.#received.subarray(4, end)
        this.#received = this.#received.subarray(end)
        this.#serve(frame)
      }
    })
  }

  #serve(frame: Buffer): void {
    const { apiKey, apiVersion, correlationId } = decodeRequestHeader(frame)
    const { cluster = alone, quorum = leaderSince(Date.now()), minInsyncReplicas = 1, sasl } = this.#told
    const answer = <Q extends Message, R extends Message>(api: Api<Q, R>, body: Encodable<R>) => {
      for (const part of encodeResponse(api, apiVersion, correlationId, body)) this.#socket.write(part)
    }
    if (apiKey === apis.apiVersions.key) return answer(apis.apiVersions, this.#versions())
    if (sasl !== undefined) {
      if (apiKey !== apis.saslHandshake.key) return void this.#socket.destroy()
      const code = sasl.includes('PLAIN') ? 0 : errorCode.UNSUPPORTED_SASL_MECHANISM
      return answer(apis.saslHandshake, { errorCode: code, mechanisms: sasl })
    }
    if (apiKey === apis.metadata.key) return answer(apis.metadata, cluster(this.#port()))
    if (apiKey === apis.describeQuorum.key) {
      if (quorum === 'silence') return
      return answer(apis.describeQuorum, {
        errorCode: 0,
        topics: [{ topicName: '__cluster_metadata', partitions: [quorum] }],
      })
    }
    const configs = [
      { name: 'min.insync.replicas', value: String(minInsyncReplicas), readOnly: false, isSensitive: false },
    ]
    const topics = cluster(this.#port()).topics ?? []
    const results = topics.map(({ name }) => ({
      errorCode: 0,
      errorMessage: null,
      resourceType: 2,
      resourceName: name ?? '',
      configs,
    }))
    answer(apis.describeConfigs, { results })
  }

  #versions() {
    const usual = [apis.apiVersions, apis.metadata, apis.describeConfigs, apis.describeQuorum]
    const apiKeys = (this.#told.apis ?? usual).map(({ key, advertised }) => ({
      apiKey: key,
      minVersion: advertised.min,
      maxVersion: advertised.max,
    }))
    return { errorCode: 0, apiKeys }
  }
}

/** A quorum of node 1 whose clock says so many milliseconds. */
export function leaderSince(lastFetchTimestamp: number): Partition {
  const voter = {
    replicaId: 1,
    replicaDirectoryId: ZERO_UUID,
    logEndOffset: 1,
    lastFetchTimestamp,
    lastCaughtUpTimestamp: lastFetchTimestamp,
  }
  return {
    partitionIndex: 0,
    errorCode: 0,
    leaderId: 1,
    leaderEpoch: 1,
    highWatermark: 1,
    currentVoters: [voter],
    observers: [],
  }
}
