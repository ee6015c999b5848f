/** etcd, Kubernetes' API server and its Job controller on 127.0.0.1. They have no nodes, and end with this program. */

import { type ChildProcess, spawn } from 'node:child_process'
import { generateKeyPairSync, randomUUID } from 'node:crypto'
import { openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { output, run } from '../../../test/support/processes/commands.ts'
import { freePort } from '../../../test/support/processes/free-port.ts'

export const KUBERNETES_PROGRAMS = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kubectl']
const CONTROLLERS = ['job', 'serviceaccount', 'garbagecollector', 'pvc-protection']
const START_MS_MAX = 300_000

export interface ControlPlane {
  /** With these variables, a shell finds kubectl, and kubectl knows only this cluster. */
  readonly env: Readonly<Record<string, string>>
  /** Returns the output. @throws if kubectl fails. */
  kubectl(...args: readonly string[]): Promise<string>
}

/** `bin` has the programs. Their data and logs go into `directory`. */
export async function startControlPlane(bin: string, directory: string): Promise<ControlPlane> {
  const at = (name: string): string => join(directory, name)
  const servers = new Map<string, ChildProcess>()
  process.prependListener('exit', () => {
    for (const server of servers.values()) server.kill('SIGKILL')
  })
  const start = (name: string, flags: Readonly<Record<string, string | number>>): void => {
    const log = openSync(at(`${name}.log`), 'w')
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
    // The variables of a surrounding cluster must not reach the servers.
    servers.set(name, spawn(join(bin, name), args, { env: {}, stdio: ['ignore', log, log] }))
  }
  const env = { PATH: `${bin}:${process.env['PATH']}`, KUBECONFIG: at('kubeconfig'), KUBECACHEDIR: at('cache') }
  const kubectl = join(bin, 'kubectl')
  const until = async (...args: readonly string[]): Promise<void> => {
    const endMs = Date.now() + START_MS_MAX
    while ((await run(kubectl, args, { env })).code !== 0) {
      const ended = [...servers].find(([, server]) => server.exitCode !== null)?.[0]
      if (ended !== undefined)
        throw new Error(`${ended} ended:\n${readFileSync(at(`${ended}.log`), 'utf8').slice(-2_000)}`)
      if (Date.now() > endMs) throw new Error(`kubectl ${args.join(' ')} did not succeed in time`)
      await sleep(2_000)
    }
  }

  const etcd = `http://127.0.0.1:${await freePort()}`
  const peer = `http://127.0.0.1:${await freePort()}`
  const port = await freePort()
  writeCredentials(directory, port)
  start('etcd', {
    'data-dir': at('etcd'),
    'listen-client-urls': etcd,
    'advertise-client-urls': etcd,
    'listen-peer-urls': peer,
    'initial-advertise-peer-urls': peer,
    'initial-cluster': `default=${peer}`,
  })
  start('kube-apiserver', {
    'etcd-servers': etcd,
    'bind-address': '127.0.0.1',
    'advertise-address': '127.0.0.1',
    'endpoint-reconciler-type': 'none',
    'secure-port': port,
    'cert-dir': directory,
    'token-auth-file': at('tokens.csv'),
    'authorization-mode': 'RBAC',
    'service-account-issuer': `https://127.0.0.1:${port}`,
    'service-account-key-file': at('accounts.key'),
    'service-account-signing-key-file': at('accounts.key'),
    'service-cluster-ip-range': '10.0.0.0/24',
  })
  await until('get', '--raw', '/readyz')
  start('kube-controller-manager', {
    kubeconfig: env.KUBECONFIG,
    controllers: CONTROLLERS.join(),
    'secure-port': 0,
    'leader-elect': 'false',
  })
  await until('get', 'serviceaccount', 'default')
  return { env, kubectl: (...args) => output(kubectl, args, { env }) }
}

function writeCredentials(directory: string, port: number): void {
  const token = randomUUID()
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority': join(directory, 'apiserver.crt') }
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: { token } }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test', namespace: 'default' } }],
    'current-context': 'test',
  }
  writeFileSync(join(directory, 'kubeconfig'), JSON.stringify(config))
  writeFileSync(join(directory, 'tokens.csv'), `${token},test,test,system:masters\n`)
  writeFileSync(join(directory, 'accounts.key'), privateKey.export({ type: 'sec1', format: 'pem' }))
}
