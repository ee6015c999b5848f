/** Turns an expected error into a value, or into another error. */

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

/** Returns the result of `work`, or undefined if it throws a `kind`. Other errors are rethrown. */
export function unlessThrown<Result>(kind: new (...parts: never[]) => Error, work: () => Result): Result | undefined {
  const result = caught(kind, work)
  return result instanceof kind ? undefined : result
}

/** Returns the result of `work`, or undefined if it throws anything. */
export function unlessFailed<Result>(work: () => Result): Result | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}

/** Returns the value of a JSON text, or undefined if it is none. */
export function jsonIn(text: string): unknown {
  return unlessFailed(() => JSON.parse(text))
}
