/**
 * The permissions that a handler declares, and the one place that checks them before the handler runs.
 *
 * A _required_ permission applies to the whole request. If it is missing, the request fails and never reaches its
 * handler. A permission _per resource_ applies to one topic, group or transactional id among several, and the rest of the
 * request proceeds without it. The handler asks `context.access` for it where Kafka does, because the order of errors is
 * part of the protocol. The compiler lets it ask only for what it has declared.
 */

import { CLUSTER_NAME } from '../../protocol/acls.ts'
import { type ErrorCode, errorCode } from '../../protocol/errors.ts'
import {
  type Access,
  type CheckedType,
  nouns,
  type Permission,
  partsOf,
  unrestricted,
} from '../authorization/access.ts'

/** What the sender of a request must be allowed to do. At least one of the first three fields must be set. */
export interface Needs<Request = never, Response = unknown, Asked extends Permission = Permission> {
  /** Checked in this order. */
  readonly required?: readonly (Whole<Request> | Requirement<Request>)[]
  readonly perResource?: readonly Asked[]
  /** Why everybody may send this request. */
  readonly openBecause?: string
  /** Builds the response if a required permission is missing. Default: `errorAnswer`. */
  readonly denied?: (denial: Denial, request: Request, apiVersion: number) => Response | 'close'
}

/** The permissions whose resource is implied: the cluster, or the request's `groupId` or `transactionalId`. */
type Whole<Request> =
  | Permission<'Cluster'>
  | (Request extends { readonly groupId: string } ? Permission<'Group'> : never)
  | (Request extends { readonly transactionalId: string | null } ? Permission<'TransactionalId'> : never)

/** A required permission with a condition or an alternative. */
interface Requirement<Request> {
  readonly permission: Whole<Request>
  /** Default: always. */
  readonly when?: (request: Request, apiVersion: number) => boolean
  /** What `when` tests, for the manual. */
  readonly condition?: string
  /** Also sufficient: another permission on the cluster, or a permission on any one topic. */
  readonly or?: Permission<'Cluster' | 'Topic'>
}

/** The error for a missing permission. */
export interface Denial {
  readonly errorCode: ErrorCode
  readonly errorMessage: string
}

/** The fields that name the resource of a required permission. */
export interface NamedResources {
  readonly groupId: string
  readonly transactionalId: string | null
}

/** The error of the ACL APIs on a node without an authorizer. */
export const NO_AUTHORIZER: Denial = {
  errorCode: errorCode.SECURITY_DISABLED,
  errorMessage: 'No Authorizer is configured.',
}

/** The error while a node does not know the sender's permissions yet. Kafka has no code for it. */
export const NOT_LOADED: Denial = {
  errorCode: errorCode.UNKNOWN_SERVER_ERROR,
  errorMessage: 'This node has not loaded the ACLs yet, and serves only super users.',
}

const denialCodes: { readonly [Type in CheckedType]: ErrorCode } = {
  Topic: errorCode.TOPIC_AUTHORIZATION_FAILED,
  Group: errorCode.GROUP_AUTHORIZATION_FAILED,
  Cluster: errorCode.CLUSTER_AUTHORIZATION_FAILED,
  TransactionalId: errorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
}

/** Returns the error for the first required permission that the sender lacks, or undefined if it has them all. */
export function firstDenial(
  { required = [] }: Needs<NamedResources>,
  access: Access,
  request: NamedResources,
  apiVersion: number,
): Denial | undefined {
  if (access === unrestricted) return undefined
  for (const each of required) {
    const { permission, when, or }: Requirement<NamedResources> = typeof each === 'string' ? { permission: each } : each
    if (when?.(request, apiVersion) === false) continue
    if (or !== undefined && hasAlternative(access, or)) continue
    const name = resourceOf(permission, request)
    if (name === null || !access.allows(permission, name)) return denialOf(permission)
  }
  return undefined
}

/** The error for a missing permission. Its message names no resource, because the sender may not know the name. */
export function denialOf(permission: Permission): Denial {
  const { type, operation } = partsOf(permission)
  const errorMessage = `The request needs the ${operation} permission on the ${nouns[type]}.`
  return { errorCode: denialCodes[type], errorMessage }
}

/** For `denied`, if the error is only at the top level of a response that lists topics. */
export function withoutTopics({ errorCode: code }: Denial) {
  return { errorCode: code, topics: [] }
}

function hasAlternative(access: Access, permission: Permission<'Cluster' | 'Topic'>): boolean {
  return permission.startsWith('Topic') ? access.allowsSome(permission) : access.allowsQuietly(permission, CLUSTER_NAME)
}

function resourceOf(permission: Whole<NamedResources>, request: NamedResources): string | null {
  if (permission.startsWith('Cluster')) return CLUSTER_NAME
  return permission.startsWith('Group') ? request.groupId : request.transactionalId
}
