/** Creates ACLs, and waits until the brokers enforce them. */

import type { Acl } from '../../client/acl-admin.ts'
import type { Client } from '../../client/client.ts'
import type { ClusterBroker } from '../brokers/cluster-broker.ts'
import { WAIT_MS } from '../checked-fields.ts'
import { ClusterError } from '../cluster-error.ts'

const POLL_MS = 2

/** Brokers that are down or paused are not waited for. @throws {ClusterError | TypeError} */
export async function createAcls(
  { brokers }: { readonly brokers: readonly ClusterBroker[] },
  client: Client,
  acls: readonly Acl[],
  pause: (ms: number) => Promise<void>,
): Promise<void> {
  if (acls.length === 0) return
  const outcome = await client.createAcls(acls)
  if (outcome.kind === 'failed') {
    const advice = outcome.error === 'SECURITY_DISABLED' ? '; start the cluster with acls: []' : ''
    throw new ClusterError(`the ACLs could not be created: ${outcome.message}${advice}`)
  }
  // Every node is a controller, and the active one has applied the records before it responds.
  const endOffset = Math.max(...brokers.map(({ image }) => image?.endOffset ?? 0))
  for (let waitedMs = 0; ; waitedMs += POLL_MS) {
    const behind = brokers.find(
      ({ image, isPaused }) => image !== undefined && !isPaused && image.endOffset < endOffset,
    )
    if (behind === undefined) return
    if (waitedMs > WAIT_MS)
      throw new ClusterError(`the ACLs were created, but broker ${behind.id} has not received them`)
    await pause(POLL_MS)
  }
}
