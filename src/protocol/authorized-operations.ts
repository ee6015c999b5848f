/** The bit sets that say which operations a client may perform on a topic, a group or the cluster (KIP-430). */

/** The value if the client did not ask for its operations: the smallest int32. */
export const NO_AUTHORIZED_OPERATIONS = -0x8000_0000

/** All topic operations: read, write, create, delete, alter, describe, describe configs, alter configs. */
export const ALL_TOPIC_OPERATIONS = 0b1101_1111_1000

/** All group operations: read, delete, describe, describe configs, alter configs. */
export const ALL_GROUP_OPERATIONS = 0b1101_0100_1000

/** All cluster operations: create, alter, describe, cluster action, describe configs, alter configs, idempotent write. */
export const ALL_CLUSTER_OPERATIONS = 0b1_1111_1010_0000
