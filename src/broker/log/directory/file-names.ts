/** The names of the files at the top of a log directory. They are Kafka's. */

export const META_PROPERTIES = 'meta.properties'
export const CLEAN_SHUTDOWN_MARKER = '.kafka_cleanshutdown'
export const RECOVERY_POINTS = 'recovery-point-offset-checkpoint'
export const START_OFFSETS = 'log-start-offset-checkpoint'
export const CLEANED_OFFSETS = 'cleaner-offset-checkpoint'
export const HIGH_WATERMARKS = 'replication-offset-checkpoint'
