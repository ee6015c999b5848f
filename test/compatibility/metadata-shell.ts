/**
 * Apache Kafka's metadata shell as a reader of snapshots. The shell runs its command as soon as its loader has applied the
 * snapshot; the tree that the command looks at is filled one event of the loader later (`MetadataLoader` schedules the
 * first call of a publisher, `MetadataShell.waitUntilCaughtUp` does not wait for that). A command that comes too soon
 * finds an empty tree. And where the loader has applied the last records before the reader of the file says that they are
 * the last, the shell waits for ever. It is asked again for these reasons alone: an answer from a tree that is filled counts
 * at once.
 */

import { apacheKafka, run } from '../support/processes/commands.ts'

/** How often the shell may come too soon, or wait for ever, before its tree counts as empty. */
const MOST_ATTEMPTS = 10
/** An answer takes a second, on a busy machine several. */
const TIMEOUT_MS = 15_000
/** Java at its usual pace: made quick (`quick-java.ts`), one shell in eight waits for ever. */
const env = { _JAVA_OPTIONS: '' }

/**
 * What the shell says of a snapshot.
 * @param command such as `['ls', '/image/topics/byName']`
 * @throws when the tree stays empty, or the shell fails
 */
export async function metadataShell(snapshot: string, command: readonly string[]): Promise<string> {
  for (let attempt = 0; attempt < MOST_ATTEMPTS; attempt++) {
    const args = ['metadata-shell', '--snapshot', snapshot, ...command]
    const { code, stdout, stderr } = await run(apacheKafka!, args, { env, timeoutMs: TIMEOUT_MS })
    if (code !== null && code !== 0) throw new Error(`the shell ended with ${code}:\n${stdout}\n${stderr}`)
    if (code === 0 && !isOfEmptyTree(stdout)) return stdout
  }
  throw new Error(`the shell found nothing in ${snapshot}, ${MOST_ATTEMPTS} times`)
}

/** Of a path that does not exist `ls` and `cat` say nothing more than so. */
function isOfEmptyTree(answer: string): boolean {
  return answer.trim() === '' || answer.includes('No such file or directory')
}
