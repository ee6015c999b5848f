/**
 * `samsa doctor`: finds what prevents this machine from using a Kafka cluster, or from starting samsa. It prints one
 * line per check, with advice, and fails if any check is wrong. It changes nothing.
 */

import { endpointOf } from '../../cluster/endpoint.ts'
import { checkAdvertised } from '../../verify/doctor/advertised.ts'
import { checkController, checkFencedBrokers, checkPartitions } from '../../verify/doctor/cluster-health.ts'
import { type Surroundings, systemLookUp } from '../../verify/doctor/conversation.ts'
import { Deadline } from '../../verify/doctor/deadline.ts'
import { type Finding, jsonOf, lineOf } from '../../verify/doctor/finding.ts'
import { identifyListener, type OpenBroker } from '../../verify/doctor/listener.ts'
import { checkMachine, type Place } from '../../verify/doctor/machine.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { ExitCode } from '../exit-codes.ts'

export interface DoctorOptions extends Place {
  readonly json?: boolean
  /** From `--command-config`. */
  readonly security?: ClientSecurity
  readonly bootstrap?: readonly Address[]
}

/** The deadline for all checks together. */
const TOTAL_MS = 10_000

/** Checks the cluster at the address, or this machine if there is no address, and prints the findings. */
export async function doctor(address: Address | undefined, options: DoctorOptions): Promise<ExitCode> {
  boundLookUps()
  const around = { lookUp: systemLookUp, deadline: new Deadline(TOTAL_MS), security: options.security }
  const findings = await (address === undefined ? checkMachine(options, around) : checkCluster(address, around))
  process.stdout.write(`${options.json === true ? jsonOf(findings) : findings.map(lineOf).join('\n')}\n`)
  return findings.some(({ result }) => result === 'wrong') ? ExitCode.failed : ExitCode.ok
}

/** Runs all checks of a cluster. */
export async function checkCluster(address: Address, around: Surroundings): Promise<readonly Finding[]> {
  const check = endpointOf(address)
  const found = await identifyListener(address, around)
  if (found.kind === 'other') {
    const { isBroker, problem: message, next } = found
    return [{ check, result: isBroker ? 'note' : 'wrong', message, next }]
  }
  try {
    // The controller is checked last. Without one, the broker delays that response, and all later ones on the
    // connection.
    const health = async () => [...(await checkPartitions(found)), ...(await checkController(found))]
    const [advertised, state] = await Promise.all([checkAdvertised(address, found, around), health()])
    return [bootstrapFinding(check, found, around), ...advertised, ...checkFencedBrokers(found.cluster), ...state]
  } finally {
    found.conversation.close()
  }
}

function bootstrapFinding(check: string, { cluster, conversation }: OpenBroker, { security }: Surroundings): Finding {
  const { transport, certificateProblem } = conversation
  const message = `a Kafka broker${cluster.clusterId === null ? '' : ` of cluster ${cluster.clusterId}`} responds`
  if (security?.sasl !== undefined || security?.tls !== undefined) {
    const login = security.sasl === undefined ? '' : `, and accepts the login with ${security.sasl.mechanism}`
    return { check, result: 'ok', message: `${message}, ${transport === 'tls' ? 'with TLS' : 'in plaintext'}${login}` }
  }
  if (transport === 'plaintext') return { check, result: 'ok', message: `${message}, in plaintext` }
  const next = 'set security.protocol=SSL in clients'
  if (certificateProblem === undefined) return { check, result: 'ok', message: `${message}, with TLS`, next }
  const untrusted = `${message}, with TLS and a certificate that this machine does not trust (${certificateProblem})`
  return {
    check,
    result: 'note',
    message: untrusted,
    next: `${next}, and add the certificate's CA to their truststore`,
  }
}

/**
 * A lookup at an unresponsive name server cannot be cancelled, and keeps the process alive. On most Linux systems the C
 * library reads this variable before its first lookup. Other systems have their own timeouts.
 */
function boundLookUps(): void {
  process.env['RES_OPTIONS'] ??= 'timeout:1 attempts:1'
}
