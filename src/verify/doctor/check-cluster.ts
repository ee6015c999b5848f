/** Runs all checks of a cluster. */

import { endpointOf } from '../../cluster/endpoint.ts'
import type { Address } from '../../world/network.ts'
import { checkAdvertised } from './advertised.ts'
import { checkController, checkFencedBrokers, checkPartitions } from './cluster-health.ts'
import type { Surroundings } from './conversation.ts'
import { checkCoordinators } from './coordinators.ts'
import type { Finding } from './finding.ts'
import { identifyListener, type OpenBroker } from './listener.ts'

export async function checkCluster(address: Address, around: Surroundings): Promise<readonly Finding[]> {
  const check = endpointOf(address)
  const found = await identifyListener(address, around)
  if (found.kind === 'other') {
    return [{ check, result: 'wrong', message: found.problem, next: found.next }]
  }
  try {
    // The controller is checked last. Without one, the broker delays that response, and all later ones on the
    // connection.
    const health = async () => [...(await checkPartitions(found)), ...(await checkController(found))]
    const [advertised, ...state] = await Promise.all([
      checkAdvertised(address, found, around),
      health(),
      checkCoordinators(found, around),
    ])
    return [
      bootstrapFinding(check, found, around),
      ...advertised,
      ...checkFencedBrokers(found.cluster),
      ...state.flat(),
    ]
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
