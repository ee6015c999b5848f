/**
 * `samsa doctor`: what stands in the way of using a Kafka cluster from this machine, or of starting samsa on it. One line a
 * check, with what to do next; the exit code says whether anything is wrong. Nothing is changed anywhere.
 */

import { endpointOf } from '../../cluster/endpoint.ts'
import type { Address } from '../../world/network.ts'
import { ExitCode } from '../exit-codes.ts'
import { checkAdvertised } from './advertised.ts'
import { checkController, checkFencedBrokers, checkPartitions } from './cluster-health.ts'
import { type Surroundings, systemLookUp } from './conversation.ts'
import { type Finding, jsonOf, lineOf } from './finding.ts'
import { type OpenBroker, whoListens } from './listener.ts'
import { checkMachine, type Place } from './machine.ts'
import { Patience } from './patience.ts'

export interface DoctorOptions extends Place {
  readonly json?: boolean
}

/** All of it ends by then, whatever hangs. */
const TOTAL_MS = 10_000

/** Checks the cluster at an address, or without one this machine; prints what it finds. */
export async function doctor(address: Address | undefined, options: DoctorOptions): Promise<ExitCode> {
  boundLookUps()
  const around = { lookUp: systemLookUp, patience: new Patience(TOTAL_MS) }
  const findings = await (address === undefined ? checkMachine(options, around) : checkCluster(address, around))
  process.stdout.write(`${options.json === true ? jsonOf(findings) : findings.map(lineOf).join('\n')}\n`)
  return findings.some(({ result }) => result === 'wrong') ? ExitCode.failed : ExitCode.ok
}

/** Everything that can be said of a cluster from here. */
export async function checkCluster(address: Address, around: Surroundings): Promise<readonly Finding[]> {
  const check = endpointOf(address)
  const found = await whoListens(address, around)
  if (found.kind === 'other') {
    const { isBroker, problem: message, next } = found
    return [{ check, result: isBroker ? 'note' : 'wrong', message, next }]
  }
  try {
    // In this order: without a controller the broker holds back its answer, and with it all that are asked for later.
    const health = async () => [...(await checkPartitions(found)), ...(await checkController(found))]
    const [advertised, state] = await Promise.all([checkAdvertised(address, found, around), health()])
    return [greeting(check, found), ...advertised, ...checkFencedBrokers(found.cluster), ...state]
  } finally {
    found.conversation.close()
  }
}

function greeting(check: string, { cluster, conversation }: OpenBroker): Finding {
  const { transport, certificateProblem } = conversation
  const message = `a Kafka broker answers${cluster.clusterId === null ? '' : `, of cluster ${cluster.clusterId}`}`
  if (transport === 'plaintext') return { check, result: 'ok', message: `${message}, in plaintext` }
  const next = 'set security.protocol=SSL in clients'
  if (certificateProblem === undefined) return { check, result: 'ok', message: `${message}, with TLS`, next }
  const untrusted = `${message}, with TLS and a certificate that this machine does not trust (${certificateProblem})`
  return { check, result: 'note', message: untrusted, next: `${next}, and give them the authority that signed it` }
}

/**
 * A name server that does not answer keeps a process alive, and nothing can cancel that. The C library of most Linuxes reads
 * this before its first look-up; others have bounds of their own.
 */
function boundLookUps(): void {
  process.env['RES_OPTIONS'] ??= 'timeout:1 attempts:1'
}
