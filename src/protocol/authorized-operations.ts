/** The bit sets that say which operations a client may perform on a topic, a group or the cluster (KIP-430). */

/** The value if the client did not ask for its operations: the smallest int32. */
export const NO_AUTHORIZED_OPERATIONS = -0x8000_0000
