/** The read-only part of a cluster, for the code that describes it or compares its records. */

import type { ConsumedRecord } from '../client/fetched-records.ts'
import type { ReadOptions } from '../client/options.ts'
import type { ClusterBroker } from './brokers/cluster-broker.ts'

/** A topic, as `topics` returns it. */
export interface ClusterTopic {
  readonly name: string
  readonly partitions: readonly {
    readonly partition: number
    /** The leader's id, or -1 if there is no leader. */
    readonly leader: number
    readonly replicas: readonly number[]
    readonly isr: readonly number[]
  }[]
}

/** How the registry of a cluster is secured. This does not depend on the security of the brokers. */
export interface RegistryOptions {
  /** Whether it serves HTTPS, with a certificate from the cluster's authority. Default false. */
  readonly tls?: boolean
  /** Passwords by user name, for basic authentication. Default: everybody is served. */
  readonly users?: Readonly<Record<string, string>>
}

/** A schema registry with the REST API of Confluent's, as `registry` returns it. */
export interface ClusterRegistry {
  /** `http://127.0.0.1:PORT`, or `https://…`. */
  readonly url: string
  /** With HTTPS, the certificate that clients must trust, as PEM text. */
  readonly ca?: string
}

/** See the members of the same names in `Cluster`. */
export interface ClusterView {
  readonly brokers: readonly ClusterBroker[]
  topics(): Promise<readonly ClusterTopic[]>
  records(topic: string, options?: ReadOptions): Promise<readonly ConsumedRecord[]>
}
