/** A request or response on the network, as the message diagram shows it. */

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
  /** A Fetch of the metadata log, or its response. */
  readonly isOfMetadata?: boolean
}
