/**
 * Internal limits that a world may lower, so that a small load reaches the code for large ones. They decide how work is divided, and
 * never its result. Each default is a constant beside its use. A limit that the simulator's model must know is an internal setting
 * of the broker instead. Source: FoundationDB's knobs.
 */

/** The least value of each size. */
export const sizesMin = {
  // Connections
  readAheadBytes: 16,
  gatheredResponseBytes: 1,
  queuedRequests: 1,
  pipelinedRequestBytes: 1,
  // The broker
  idleBufferBytes: 0,
  fetchMemoryBytes: 1,
  fetchSessionPartitions: 0,
  logsAtOnce: 1,
  metadataReadBytes: 1,
  snapshotChunkBytes: 16,
  snapshotSliceRecords: 1,
  matchedTopicsAtOnce: 1,
  markersPerRequest: 1,
  verificationsPerRequest: 1,
  heldTransactionRequests: 1,
  // Services
  mirrorRounds: 1,
  mirrorRoundRecords: 1,
  mirrorRoundBytes: 1,
  mirrorInFlightBytes: 1,
  mirrorResumingPartitions: 1,
  processorTasks: 1,
  processorPendingBytes: 1,
  registryWaitingRequests: 1,
} as const

export type Sizes = { readonly [Name in keyof typeof sizesMin]?: number }
