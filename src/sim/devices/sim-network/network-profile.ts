/**
 * The parameters of a simulated network without injected faults: latencies, buffers and segmentation. The plan sets
 * them.
 */

/** Times are in microseconds, sizes in bytes, and probabilities in parts per million. */
export interface NetworkProfile {
  /** The minimum one-way latency between two machines. Default 200. */
  readonly latencyMinUs: number
  /** The mean one-way latency. The excess over the minimum is exponentially distributed. Default 500. */
  readonly latencyMeanUs: number
  /** The mean latency of a loopback connection. Default 20. */
  readonly loopbackLatencyUs: number
  /** The probability that a segment is split at a random byte. Default 50 000. */
  readonly splitPerMillion: number
  /** The maximum segment size. Default 65 536. */
  readonly segmentBytesMax: number
  /** The limit on bytes in flight or unread. Further bytes stay with the sender. Default 262 144. */
  readonly receiveWindowBytes: number
  /** `send` returns false if more bytes than this are unsent. Default 65 536. */
  readonly sendBufferBytes: number
  /** The probability that a reset discards the bytes in flight instead of following them. Default 500 000. */
  readonly resetLosesPerMillion: number
  /** The probability that a killed process's connection ends with a reset instead of a FIN. Default 500 000. */
  readonly killResetsPerMillion: number
  /** The timeout of a connection attempt. Default 30 s. */
  readonly connectTimeoutUs: number
  /** The time after which a sender gives up on unacknowledged bytes. Default 900 s. */
  readonly giveUpUs: number
  /** The longest wait for the next retransmission after a stall or partition ends. Default 200 000. */
  readonly retransmitLagMaxUs: number
  /**
   * The probability, until the network is healed, that the last segment of a send is lost and retransmitted. This
   * delays the connection by 0.2 s, or after repeated losses by 0.6, 1.4, 3 or 6.2 s (RFC 6298). Default 0.
   */
  readonly resentPerMillion: number
}

export const defaultNetworkProfile: NetworkProfile = {
  latencyMinUs: 200,
  latencyMeanUs: 500,
  loopbackLatencyUs: 20,
  splitPerMillion: 50_000,
  segmentBytesMax: 65_536,
  receiveWindowBytes: 262_144,
  sendBufferBytes: 65_536,
  resetLosesPerMillion: 500_000,
  killResetsPerMillion: 500_000,
  connectTimeoutUs: 30_000_000,
  giveUpUs: 900_000_000,
  retransmitLagMaxUs: 200_000,
  resentPerMillion: 0,
}
