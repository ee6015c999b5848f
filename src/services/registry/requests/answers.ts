/**
 * The results of requests: a response, or records that must be written before the response is sent. Errors have the
 * codes of Confluent's registry, which clients depend on. Their first three digits are the HTTP status.
 */

import type { SchemaFormats } from '../formats/format.ts'
import type { RegistryState } from '../registry-state.ts'
import type { RegistryRules } from '../rules.ts'
import type { RegistryRecord } from '../topic/topic-records.ts'

export interface Answer {
  /** The HTTP status. */
  readonly status: number
  /** Sent as JSON, unless `isVerbatim`. */
  readonly body: unknown
  /** The body is a string that is sent as it is. */
  readonly isVerbatim?: boolean
  /** The methods of the path, for HTTP's `Allow` header. */
  readonly allow?: string
}

/** Records to write, all or none. */
export interface Change {
  readonly records: readonly RegistryRecord[]
  /** Sent once they are committed. */
  readonly answer: Answer
}

export const errorCodes = {
  badRequest: 400,
  unauthorized: 401,
  notFound: 404,
  methodNotAllowed: 405,
  incompatible: 409,
  bodyTooLarge: 413,
  subjectNotFound: 40401,
  versionNotFound: 40402,
  schemaNotFound: 40403,
  subjectIsDeleted: 40404,
  subjectIsNotDeleted: 40405,
  versionIsDeleted: 40406,
  versionIsNotDeleted: 40407,
  subjectHasNoLevel: 40408,
  subjectHasNoMode: 40409,
  invalidSchema: 42201,
  invalidVersion: 42202,
  invalidLevel: 42203,
  invalidMode: 42204,
  notPermitted: 42205,
  isReferenced: 42206,
  invalidSubject: 42208,
  schemaTooLarge: 42209,
  topicFailed: 50001,
  timedOut: 50002,
  forwardingFailed: 50003,
  noWriter: 50004,
} as const

export type ErrorName = keyof typeof errorCodes

export function answer(body: unknown): Answer {
  return { status: 200, body }
}

/** An error response. The message says what is wrong and what to do about it. */
export function refusal(name: ErrorName, message: string): Answer {
  const code = errorCodes[name]
  return { status: code < 1000 ? code : Math.floor(code / 100), body: { error_code: code, message } }
}

/** Whether the response is one of these errors. */
export function isRefusal({ status, body }: Answer, ...names: readonly ErrorName[]): boolean {
  return (
    status !== 200 && names.some((name) => errorCodes[name] === (body as { error_code?: unknown } | null)?.error_code)
  )
}

/** Ends a request with an error response, because the request is invalid or names something that does not exist. */
export class Refusal extends Error {
  override readonly name = 'Refusal'
  readonly answer: Answer

  constructor(name: ErrorName, message: string) {
    super(message)
    this.answer = refusal(name, message)
  }
}

/** Handles a request using the registry's current state. @throws {Refusal} */
export type Handler = (state: RegistryState, request: Parameters) => Answer | Change

/** Runs work on users' schemas, and may abort it at any point with a {SchemaError}. */
export type TimeLimit = <T>(work: () => T) => T

/** What a registry says about itself. */
export interface RegistryIdentity {
  readonly kafkaClusterId: string
  readonly version: string
}

/** The settings that requests depend on. */
export interface Policy {
  readonly timeLimit: TimeLimit
  readonly identity: RegistryIdentity
  readonly group: string
  readonly formats: SchemaFormats
  readonly rules: RegistryRules
}

/** A request as its handler receives it. */
export interface Parameters extends Policy {
  /** The named segments of the path. */
  readonly path: Readonly<Record<string, string>>
  /** The last value of each parameter. */
  readonly query: ReadonlyMap<string, string>
  /** All parameters in their order, including repeated ones. */
  readonly queryPairs: readonly (readonly [string, string])[]
  /** The parsed JSON, or undefined if the request has no body. */
  readonly body: unknown
}
