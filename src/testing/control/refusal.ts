/** The errors of the control API, by their HTTP status. */

import { ClusterError } from '../../cluster/cluster-error.ts'

export const statuses = {
  400: 'The request is invalid.',
  401: 'The bearer token is missing or wrong.',
  403: 'The request comes from a web page, or names a foreign host.',
  404: 'There is no such path, topic, broker or script.',
  405: 'The path has no such method.',
  409: 'It is not possible now, a limit is reached, or a wait has timed out.',
  413: 'The body is too large.',
  415: 'The body is not JSON.',
} as const

export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly status: keyof typeof statuses
  readonly headers: Readonly<Record<string, string>>

  constructor(status: Refusal['status'], message: string, headers: Refusal['headers'] = {}) {
    super(message)
    this.status = status
    this.headers = headers
  }
}

/** Runs a call whose `ClusterError` can only mean wrong arguments. Elsewhere that error gets the status 409. */
export function checking<T>(call: () => T): T {
  try {
    return call()
  } catch (error) {
    throw error instanceof ClusterError ? new Refusal(400, error.message) : error
  }
}
