/** Operating failures of a mirror: a cluster does not respond, or refuses a request. Each task logs them and retries. */

import type { Failure, Outcome } from '../../client/outcomes.ts'

export class MirrorError extends Error {
  override readonly name = 'MirrorError'
  /** The name of the Kafka error or client error. */
  readonly code: string

  constructor({ error, message }: Pick<Failure, 'error' | 'message'>) {
    super(message)
    this.code = error
  }
}

/** Returns the result of a call. @throws {MirrorError} if the call failed */
export async function resultOf<T>(call: Promise<Outcome<T>>): Promise<T> {
  const outcome = await call
  if (outcome.kind === 'failed') throw new MirrorError(outcome)
  return outcome.value
}

/** Waits for all calls. @throws {MirrorError} with the first failure */
export async function allSucceed(calls: readonly Promise<Failure | { readonly kind: string }>[]): Promise<void> {
  for (const outcome of await Promise.all(calls)) if ('error' in outcome) throw new MirrorError(outcome)
}

/** Returns the operating failure with which the work ended, if any. Other errors are bugs and are rethrown. */
export async function failureOf(work: Promise<unknown>): Promise<MirrorError | undefined> {
  try {
    await work
    return undefined
  } catch (error) {
    if (error instanceof MirrorError) return error
    throw error
  }
}
