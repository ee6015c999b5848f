/** The names of the files at the top of a log directory. Kafka ignores those that are not its own. */

export const META_PROPERTIES = 'meta.properties'
export const CLEAN_SHUTDOWN_MARKER = '.kafka_cleanshutdown'
export const RECOVERY_POINTS = 'recovery-point-offset-checkpoint'
export const START_OFFSETS = 'log-start-offset-checkpoint'
export const CLEANED_OFFSETS = 'cleaner-offset-checkpoint'
export const HIGH_WATERMARKS = 'replication-offset-checkpoint'
/** An empty file that is synced in place of directories; see `portable-disk.ts`. */
export const SYNC_FILE = '.samsa-sync'
/** An empty file that keeps a voter from voting; see `quorum/admission.ts`. */
export const JOINING_MARKER = '.samsa-joining'
/** An empty file in the directory of a controller that has belonged to a dynamic quorum; see `voter-markers.ts`. */
export const DYNAMIC_MARKER = '.samsa-dynamic'
/** The dynamic settings to delete at the next start; see `dropped-settings.ts`. */
export const DROPPED_SETTINGS = '.samsa-dropped-settings'
/** The end of the name of a directory whose log was removed. */
export const DELETED_SUFFIX = '-delete'

/** The limit of file systems on a name, in characters. */
const NAME_LENGTH_MAX = 255

/** Adds a suffix to the name of a directory, which is shortened if necessary. */
export function withSuffix(directory: string, suffix: string): string {
  return directory.slice(0, NAME_LENGTH_MAX - suffix.length) + suffix
}
