/** Operating failures of a mirror: a cluster does not answer, or refuses something. Each task reports them and tries again. */

import type { Failure, Outcome } from '../client/outcomes.ts'

export class MirrorError extends Error {
  override readonly name = 'MirrorError'
  /** Kafka's name of the error, or the client's. */
  readonly code: string

  constructor({ error, message }: Pick<Failure, 'error' | 'message'>) {
    super(message)
    this.code = error
  }
}

/** The value of a call. @throws {MirrorError} where it failed */
export async function resultOf<T>(call: Promise<Outcome<T>>): Promise<T> {
  const outcome = await call
  if (outcome.kind === 'failed') throw new MirrorError(outcome)
  return outcome.value
}

/** Waits for all calls. @throws {MirrorError} with the first that failed */
export async function allSucceed(calls: readonly Promise<Failure | { readonly kind: string }>[]): Promise<void> {
  for (const outcome of await Promise.all(calls)) if ('error' in outcome) throw new MirrorError(outcome)
}

/** The operating failure with which the work ended, if any. Bugs are thrown on. */
export async function failureOf(work: Promise<unknown>): Promise<MirrorError | undefined> {
  try {
    await work
    return undefined
  } catch (error) {
    if (error instanceof MirrorError) return error
    throw error
  }
}
