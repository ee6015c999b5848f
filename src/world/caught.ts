/** Turns an expected kind of error into a value. */

/** Returns the result of `work`, or the error that it throws if that is a `kind`. Other errors are rethrown. */
export function caught<Result, Failure extends Error>(
  kind: new (...parts: never[]) => Failure,
  work: () => Result,
): Result | Failure {
  try {
    return work()
  } catch (error) {
    if (error instanceof kind) return error
    throw error
  }
}
