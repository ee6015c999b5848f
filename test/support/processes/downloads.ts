/** Some tests let npm, pip or Maven download packages. A registry that fails once must not fail them. */

const FAILED_DOWNLOAD =
  /Could not transfer (artifact|metadata)|npm error (network|code E(5\d\d|CONNRESET|TIMEDOUT))|No matching distribution|pip\._vendor\.urllib3/

/** Repeats the action once if its error is that of a download. Any other failure stands. */
export async function withDownloadRetry<T>(action: () => Promise<T>): Promise<T> {
  try {
    return await action()
  } catch (error) {
    if (!FAILED_DOWNLOAD.test(String(error))) throw error
    return action()
  }
}
