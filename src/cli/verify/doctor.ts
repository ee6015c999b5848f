/**
 * `samsa doctor`: finds what prevents this machine from using a Kafka cluster, or from starting samsa. It prints one
 * line per check, with advice, and fails if any check is wrong. It changes nothing.
 */

import { secrets } from '../../real/secrets/secrets.ts'
import { checkCluster } from '../../verify/doctor/check-cluster.ts'
import { systemLookUp } from '../../verify/doctor/conversation.ts'
import { Deadline } from '../../verify/doctor/deadline.ts'
import { jsonOf, lineOf } from '../../verify/doctor/finding.ts'
import { checkMachine, type Place } from '../../verify/doctor/machine.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { Address } from '../../world/network.ts'
import { ExitCode } from '../exit-codes.ts'

export interface DoctorOptions extends Place {
  readonly json?: boolean
  /** From `--command-config`. */
  readonly security?: ClientSecurity
  readonly clientId?: string | undefined
  readonly bootstrap?: readonly Address[]
}

/** The deadline for all checks together. */
const TOTAL_MS = 10_000

/** Checks the cluster at the address, or this machine if there is no address, and prints the findings. */
export async function doctor(address: Address | undefined, options: DoctorOptions): Promise<ExitCode> {
  boundLookUps()
  const { security, clientId } = options
  const around = { lookUp: systemLookUp, deadline: new Deadline(TOTAL_MS), security, clientId }
  const findings = await (address === undefined ? checkMachine(options, around) : checkCluster(address, around))
  const shown = secrets.hideInData(findings)
  process.stdout.write(`${options.json === true ? jsonOf(shown) : shown.map(lineOf).join('\n')}\n`)
  return findings.some(({ result }) => result === 'wrong') ? ExitCode.failed : ExitCode.ok
}

/**
 * A lookup at an unresponsive name server cannot be cancelled, and keeps the process alive. On most Linux systems the C
 * library reads this variable before its first lookup. Other systems have their own timeouts.
 */
function boundLookUps(): void {
  process.env['RES_OPTIONS'] ??= 'timeout:1 attempts:1'
}
