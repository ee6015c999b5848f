/** Creates ACLs, and waits until the brokers enforce them. */

import type { Acl } from '../../client/acl-admin.ts'
import type { Client } from '../../client/client.ts'
import type { ClusterBroker } from '../brokers/cluster-broker.ts'
import { awaitMetadata } from '../brokers/metadata-spread.ts'
import { ClusterError } from '../cluster-error.ts'

/** Brokers that are down or paused are not waited for. @throws {ClusterError | TypeError} */
export async function createAcls(
  { brokers }: { readonly brokers: readonly ClusterBroker[] },
  client: Client,
  acls: readonly Acl[],
): Promise<void> {
  if (acls.length === 0) return
  const outcome = await client.createAcls(acls)
  if (outcome.kind === 'failed') {
    const advice = outcome.error === 'SECURITY_DISABLED' ? '; start the cluster with acls: []' : ''
    throw new ClusterError(`the ACLs could not be created: ${outcome.message}${advice}`)
  }
  // Every node is a controller, and the active one has applied the records before it responds.
  const behind = await awaitMetadata(brokers)
  if (behind !== undefined)
    throw new ClusterError(`the ACLs were created, but broker ${behind.id} has not received them`)
}
