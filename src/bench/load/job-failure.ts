/** Turns the failure of any connection of a job into a rejection that the job can race against. */

export interface JobFailure {
  readonly failed: Promise<never>
  readonly onFailure: (reason: string) => void
}

export function jobFailure(): JobFailure {
  let onFailure: JobFailure['onFailure'] = () => undefined
  const failed = new Promise<never>((_, reject) => {
    onFailure = (reason) => reject(new Error(reason))
  })
  // Closing the connections at the end also reports a failure, which nothing waits for by then.
  failed.catch(() => undefined)
  return { failed, onFailure }
}
