/** Turns the failure of any connection of a job into a rejection that the job can race against. */

export interface JobFailure {
  readonly failed: Promise<never>
  readonly onFailure: (reason: string) => void
}

export function jobFailure(): JobFailure {
  const { promise: failed, reject } = Promise.withResolvers<never>()
  // Closing the connections at the end also reports a failure, which nothing waits for by then.
  failed.catch(() => undefined)
  return { failed, onFailure: (reason) => reject(new Error(reason)) }
}
