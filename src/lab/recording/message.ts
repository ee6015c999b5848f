/** A request or response on the network, as the message diagram shows it. */

import type { StoredRecord } from './batch-content.ts'

/** Stands in for the API of a call to the schema registry, which is not part of Kafka's protocol. */
export const REGISTRY_API = 'Registry'

/** The records of one partition that a message carries or acknowledges. */
export interface Cargo {
  readonly partition: string
  /** In a Fetch response, the number of offsets that its batches span. */
  readonly count: number
  /** Absent in a Produce request, because the leader assigns offsets. */
  readonly baseOffset?: number
  /** Recorded only for the Produce requests of scenes. */
  readonly records?: readonly StoredRecord[]
  /** Why the leader refused the records. */
  readonly error?: string
}

export interface Message {
  /** The machine numbers of the sender and the receiver, which are nodes or clients. */
  readonly from: number
  readonly to: number
  /** The API name, such as `Fetch`, for both the request and its response. */
  readonly api: string
  readonly isResponse: boolean
  readonly sentUs: number
  /** Undefined if it never arrived. */
  readonly arrivedUs: number | undefined
  /** The numbers of the events in which it was sent and arrived. */
  readonly sentIn?: number
  readonly arrivedIn?: number
  /** For a Produce request: its record count and its size on the wire. */
  readonly produced?: { readonly records: number; readonly bytes: number }
  /** For Produce requests, their responses, and Fetch responses. */
  readonly cargo?: readonly Cargo[]
  /** For an OffsetCommit request. */
  readonly commits?: readonly { readonly partition: string; readonly offset: number }[]
  /** For a Vote request of a scene, and for its response, which has `isGranted`. */
  readonly vote?: { readonly isPreVote: boolean; readonly isGranted?: boolean }
  /** A Fetch of the metadata log, or its response. */
  readonly isOfMetadata?: boolean
}
