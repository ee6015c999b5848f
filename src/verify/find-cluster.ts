/** Checks that the cluster can be used from here, before anything is created in it. The checks are those of `samsa doctor`. */

import { endpointOf } from '../cluster/endpoint.ts'
import type { MetadataResponse } from '../protocol/messages/03-metadata.ts'
import { printable } from '../render/printable.ts'
import { checkAdvertised } from './doctor/advertised.ts'
import { systemLookUp } from './doctor/conversation.ts'
import { Deadline } from './doctor/deadline.ts'
import { identifyListener } from './doctor/listener.ts'
import type { VerifyOptions } from './options.ts'
import { VerifyError } from './verify-error.ts'

const CHECK_MS = 10_000
const NEEDS_CONFIG = 'pass the settings of a client with --command-config client.properties'

export type FoundCluster = Pick<MetadataResponse, 'clusterId' | 'brokers'>

/** The cluster behind the first address that works. @throws {VerifyError} if none does. */
export async function findCluster(
  { bootstrap, security, clientId }: Pick<VerifyOptions, 'bootstrap' | 'security' | 'clientId'>,
  warn: (message: string) => void,
): Promise<FoundCluster> {
  const problems: string[] = []
  for (const address of bootstrap) {
    const around = { lookUp: systemLookUp, deadline: new Deadline(CHECK_MS), security, clientId }
    const found = await identifyListener(address, around)
    const cannotUse = (problem: string) => problems.push(printable(`cannot use ${endpointOf(address)}: ${problem}`))
    if (found.kind === 'other') {
      cannotUse(`${found.problem}; ${found.isBroker ? NEEDS_CONFIG : found.next}`)
      continue
    }
    found.conversation.close()
    if (found.conversation.transport === 'tls' && security === undefined) {
      cannotUse(`the Kafka broker there expects TLS; ${NEEDS_CONFIG}`)
      continue
    }
    const { clusterId, brokers } = found.cluster
    const wrong = (await checkAdvertised(address, found, around))
      .filter(({ result }) => result === 'wrong')
      .map(({ check, message, next }) => `${check} ${message}; ${next}`)
    if (wrong.length === brokers.length) {
      cannotUse(wrong[0] ?? 'it lists no brokers; wait until the cluster has started')
      continue
    }
    for (const warning of [...problems, ...wrong]) warn(`warning: ${printable(warning)}`)
    return { clusterId, brokers: brokers.toSorted((left, right) => left.nodeId - right.nodeId) }
  }
  throw new VerifyError('UNUSABLE_CLUSTER', problems.join('\n'))
}
