/**
 * The network between the brokers of an in-process cluster. It can be cut between two groups of brokers. Clients have
 * their own connections, and always reach every broker.
 *
 * A connection belongs to the link between two brokers, whichever of them opened it. The side that opened it holds back
 * both directions (`cuttable-connection.ts`).
 */

import type { Address, Network } from '../../world/network.ts'
import type { World } from '../../world/world.ts'
import { ClusterError } from '../cluster-error.ts'
import { CuttableConnection } from './cuttable-connection.ts'

/** One broker id, or a list of them. */
export type BrokerGroup = number | readonly number[]

interface Link {
  readonly from: number
  readonly to: number
  readonly connection: CuttableConnection
}

export class NetworkCuts {
  readonly #ids: readonly number[]
  readonly #brokerAt: (address: Address) => number | undefined
  /** The pairs of brokers that cannot reach each other. Each pair is stored in both orders. */
  readonly #cuts = new Set<string>()
  readonly #links = new Set<Link>()

  /** `brokerAt` returns the broker whose client or controller listener has an address. */
  constructor(ids: readonly number[], brokerAt: (address: Address) => number | undefined) {
    this.#ids = ids
    this.#brokerAt = brokerAt
  }

  /** The network for a new incarnation of a broker. The connections of the previous one ended with it. */
  networkOf(from: number, { network, clock }: Pick<World, 'network' | 'clock'>): Network {
    for (const link of this.#links) if (link.from === from) this.#links.delete(link)
    return {
      listen: (...args) => network.listen(...args),
      ownName: (done) => network.ownName(done),
      connect: (address, owner, tls) => {
        const to = this.#brokerAt(address)
        if (to === undefined || to === from) return network.connect(address, owner, tls)
        const onOver = (): void => void this.#links.delete(link)
        const isCut = this.#cuts.has(`${from}-${to}`)
        const connection = new CuttableConnection({ network, clock, address, owner, tls, isCut, onOver })
        const link = { from, to, connection }
        this.#links.add(link)
        return connection
      },
    }
  }

  /** Cuts every link between the groups, in addition to earlier cuts. @throws {ClusterError} */
  cut(one: BrokerGroup, other: BrokerGroup): void {
    const a = this.#group(one)
    const b = this.#group(other)
    const both = a.filter((id) => b.includes(id))
    if (both.length > 0) {
      throw new ClusterError(
        `broker ${both[0]} is in both groups; the two sides of a network partition must not overlap`,
      )
    }
    for (const from of a) for (const to of b) this.#cuts.add(`${from}-${to}`).add(`${to}-${from}`)
    for (const { from, to, connection } of this.#links) if (this.#cuts.has(`${from}-${to}`)) connection.cut()
  }

  /** Restores every link. */
  heal(): void {
    this.#cuts.clear()
    for (const { connection } of [...this.#links]) connection.heal()
  }

  #group(group: BrokerGroup): readonly number[] {
    const ids = typeof group === 'number' ? [group] : group
    const known = `the brokers are ${this.#ids.join(', ')}`
    if (!Array.isArray(ids) || ids.length === 0) throw new ClusterError(`a group needs at least one broker; ${known}`)
    const stranger = ids.find((id) => !this.#ids.includes(id))
    if (stranger !== undefined) throw new ClusterError(`there is no broker ${stranger}; ${known}`)
    return ids
  }
}
