/** What cannot be simulated. Each of these would leave virtual time or reach the real machine, so it is refused by name. */

import childProcess from 'node:child_process'
import cluster from 'node:cluster'
import crypto from 'node:crypto'
import dgram from 'node:dgram'
import http2 from 'node:http2'
import tls from 'node:tls'
import workerThreads from 'node:worker_threads'
import { replace } from './replace.ts'
import { currentSandbox } from './sandbox.ts'

const USE_EFFECT = 'replace it by `effect`'

export function installRefusals(): void {
  const spawns = ['spawn', 'spawnSync', 'exec', 'execSync', 'execFile', 'execFileSync', 'fork']
  refuse(childProcess, spawns, 'a child process', USE_EFFECT)
  refuse(childProcess.ChildProcess.prototype, ['spawn'], 'a child process', USE_EFFECT)
  refuse(cluster, ['fork'], 'cluster.fork', 'give the process a `count` instead')
  refuse(tls, ['connect'], 'TLS', 'turn it off in the simulation; serve calls to https URLs with `http`')
  refuse(http2, ['connect'], 'HTTP/2', USE_EFFECT)
  refuse(dgram.Socket.prototype, ['bind', 'connect', 'send'], 'UDP', 'turn its user off in the simulation')
  const { subtle } = globalThis.crypto
  const methods = Object.getOwnPropertyNames(Object.getPrototypeOf(subtle)).filter((name) => name !== 'constructor')
  refuse(subtle, methods, 'crypto.subtle', 'use the synchronous functions of node:crypto')
  const keys = ['generateKey', 'generateKeySync', 'generateKeyPair', 'generateKeyPairSync']
  refuse(crypto, keys, 'the generation of a key', 'give the process a fixed key')
  refuse(
    process,
    ['exit', 'abort', 'kill'],
    'a call of globalThis.process that ends a process',
    'use `process` instead',
  )
  Reflect.set(
    workerThreads,
    'Worker',
    new Proxy(workerThreads.Worker, {
      construct(target, args, newTarget) {
        currentSandbox()?.refuse(
          'a worker thread',
          "do its work in the main thread, and turn a logger's transports off",
        )
        return Reflect.construct(target, args, newTarget)
      },
    }),
  )
}

function refuse(owner: object, names: readonly string[], what: string, advice: string): void {
  for (const name of names) replace(owner, name, ({ sandbox }) => sandbox.refuse(what, advice))
}
