/** What went over the network: for the diagram of who said what to whom, and when. */

export interface Message {
  /** Numbers of machines: nodes of the cluster, or clients. */
  readonly from: number
  readonly to: number
  /** The name of the request, which its response has too: `Fetch`. */
  readonly api: string
  readonly isResponse: boolean
  readonly sentUs: number
  /** Undefined if it never arrived. */
  readonly arrivedUs: number | undefined
  /** The numbers of the events in which it was sent and arrived. */
  readonly sentIn?: number
  readonly arrivedIn?: number
  /** Of a Produce request: its records, and its size on the wire. */
  readonly produced?: { readonly records: number; readonly bytes: number }
  /** A Fetch of the metadata log, or its response. */
  readonly isOfMetadata?: boolean
}
