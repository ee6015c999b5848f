/** Skips the two timeouts that follow the death of a process: those of its sessions in groups, and of its open transactions. */

import { Client } from '../client/client.ts'
import type { Failure } from '../client/outcomes.ts'
import { checkFields } from './checked-fields.ts'
import { ClusterError, known } from './cluster-error.ts'
import type { ClusterView } from './cluster-view.ts'
import { removeMembers, removeShareMember } from './groups/remove-members.ts'
import { hasTransactions, waitForMarkers } from './topics/pending-markers.ts'

/** Only what is named expires. If nothing is named, all members and all open transactions do. */
export interface ExpireOptions {
  /** The members of this group. */
  readonly group?: string
  /** The members with this client id, in `group` or else in every group. */
  readonly clientId?: string
  /** The open transactions whose ids begin with this. The empty prefix names all. Their producers are fenced. */
  readonly transactionalIdPrefix?: string
}

/** What `expire` has removed and aborted. */
export interface Expired {
  readonly members: readonly { readonly group: string; readonly clientId: string; readonly memberId: string }[]
  readonly transactionalIds: readonly string[]
}

/** See `Cluster.expire`. */
export async function expire(cluster: ClusterView, client: Client, options: ExpireOptions): Promise<Expired> {
  const fields = { group: 'text', clientId: 'text', transactionalIdPrefix: 'text' } as const
  checkFields(options, 'the options object of expire', fields)
  const namesMembers = (options.group ?? options.clientId) !== undefined
  const prefix = options.transactionalIdPrefix
  // Transactions come first, because the next owner of a partition waits for their offsets.
  const transactionalIds = prefix === undefined && namesMembers ? [] : await abortOpen(cluster, client, prefix ?? '')
  const members = prefix === undefined || namesMembers ? await expireMembers(cluster, client, options) : []
  return { members, transactionalIds }
}

async function abortOpen(cluster: ClusterView, client: Client, prefix: string): Promise<readonly string[]> {
  if (!hasTransactions(cluster)) return []
  const open = known(await client.transactions({ states: ['Ongoing'] }))
  const ids = open.map(({ transactionalId }) => transactionalId).filter((id) => id.startsWith(prefix))
  await Promise.all(ids.map(async (id) => known(await client.fenceProducer(id))))
  await waitForMarkers(cluster, client)
  return ids
}

async function expireMembers(
  cluster: ClusterView,
  client: Client,
  options: ExpireOptions,
): Promise<Expired['members']> {
  const expired: Expired['members'][number][] = []
  for (const { groupId: group, type } of known(await client.groups())) {
    if (group !== (options.group ?? group)) continue
    const all = known(await client.describeGroup(group)).members
    const members = all.filter(({ clientId }) => clientId === (options.clientId ?? clientId))
    if (members.length === 0) continue
    const services = Client.openServices(client)
    const removals =
      type === 'share'
        ? members.map(({ memberId }) => removeShareMember(cluster, services, group, memberId))
        : [new Promise<Failure | undefined>((done) => removeMembers(services, group, members, done))]
    const failure = (await Promise.all(removals)).find((each) => each !== undefined)
    services.connections.close()
    if (failure !== undefined) throw new ClusterError(failure.message)
    expired.push(...members.map(({ clientId, memberId }) => ({ group, clientId, memberId })))
  }
  return expired
}
