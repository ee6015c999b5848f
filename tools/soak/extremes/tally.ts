/** Counts what was sent, and how it ended, for each API of each listener. */

import { handlersOf } from '../../../src/broker/handlers/table.ts'
import type { GeneratedRequest } from './request-generator.ts'

export interface ApiTally {
  readonly name: string
  sent: number
  withExtremes: number
  /** Responses without any error code. */
  succeeded: number
  succeededWithExtremes: number
  /** The connection ended, or the client gave up, before a response. */
  unanswered: number
  readonly untriedVersions: Set<number>
}

export class Tally {
  readonly apis = new Map<string, ApiTally>()
  requests = 0
  restarts = 0
  storedRecords = 0

  constructor() {
    for (const listener of ['broker', 'controller'] as const) {
      for (const { api } of handlersOf(listener).values()) {
        const { min, max } = api.versions
        const untriedVersions = new Set(Array.from({ length: max - min + 1 }, (_, index) => min + index))
        const counts = { sent: 0, withExtremes: 0, succeeded: 0, succeededWithExtremes: 0, unanswered: 0 }
        this.apis.set(`${listener} ${api.name}`, { name: `${listener} ${api.name}`, ...counts, untriedVersions })
      }
    }
  }

  /** The versions that were never sent, and the APIs that never succeeded, except the ACL APIs, which always report that security is disabled. */
  gaps(): string[] {
    return [...this.apis.values()].flatMap(({ name, succeeded, untriedVersions }) => [
      ...[...untriedVersions].map((version) => `${name} v${version} was never sent`),
      ...(succeeded === 0 && !name.endsWith('Acls') ? [`${name} never succeeded`] : []),
    ])
  }

  /** Counts a request as sent, and returns the function that counts its response. */
  sent({ listener, api, version, hasExtremes }: GeneratedRequest): (response: object | undefined) => void {
    const tally = this.apis.get(`${listener} ${api.name}`)!
    this.requests++
    tally.sent++
    tally.untriedVersions.delete(version)
    if (hasExtremes) tally.withExtremes++
    return (response) => {
      if (response === undefined) tally.unanswered++
      if (response === undefined || hasError(response)) return
      tally.succeeded++
      if (hasExtremes) tally.succeededWithExtremes++
    }
  }
}

/** Whether a response has an error code at any level. */
export function hasError(value: unknown): boolean {
  if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return false
  if ('errorCode' in value && value.errorCode !== 0) return true
  if ('partitionErrorCode' in value && value.partitionErrorCode !== 0) return true
  return Object.values(value).some(hasError)
}
