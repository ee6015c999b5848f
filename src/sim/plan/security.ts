/**
 * The part of a plan that secures its cluster: SASL on every listener and optionally an authorizer, or quotas, or both.
 *
 * The workload runs as the user `app`, which may do everything. The _tenants_ are further clients, whose credentials, ACLs and
 * quotas an administrator changes during the run. A correct broker changes nothing for their requests.
 */

import type { AclBinding } from '../../protocol/acls.ts'
import type { ClientSecurity } from '../../wire/client-security.ts'
import type { ClientSasl, SaslMechanism, ScramMechanism } from '../../wire/sasl/client-sasl.ts'

export interface PlannedSecurity {
  /**
   * The mechanisms of the workload's clients, of brokers to brokers, and of all nodes to controllers. Without all three, nobody
   * authenticates, and the plan has only quotas by client id.
   */
  readonly clients?: SaslMechanism
  readonly brokers?: SaslMechanism
  readonly controllers?: 'PLAIN' | 'OAUTHBEARER'
  /** `connections.max.reauth.ms`. Default: sessions do not expire, except those of tenants with tokens. */
  readonly sessionMs?: number
  /** What the authorizer does with a resource that has no ACL. Default: there is no authorizer. */
  readonly withoutAcls?: 'deny' | 'allow'
  readonly steps: readonly SecurityStep[]
}

export type SecurityStep = { readonly id: number; readonly atMs: number; readonly broker: number } & (
  | Change
  | Visit
  | Audit
  | Survey
  | PatternMatch
  | Burst
)
export type AuditStep = SecurityStep & Audit
export type BurstStep = SecurityStep & Burst
export type SurveyStep = SecurityStep & Survey

/** A request of the administrator. */
export type Change =
  | { readonly kind: 'create-acl' | 'delete-acl'; readonly acl: PlannedAcl }
  /** A null name is the default entity. A null value removes the quota. */
  | {
      readonly kind: 'set-quota'
      readonly user?: string | null
      readonly clientId?: string | null
      readonly key: QuotaKey
      readonly value: number | null
    }
  /** A null password deletes the credential. PLAIN replaces the login module of one broker, where the others get their first passwords. */
  | {
      readonly kind: 'set-password'
      readonly user: string
      readonly mechanism: ScramMechanism | 'PLAIN'
      readonly password: string | null
    }
  | { readonly kind: 'describe' }

export type QuotaChange = Extract<Change, { readonly kind: 'set-quota' }>

/** One connection of a tenant. It sends its requests one by one, and ignores throttle times and the end of its session. */
export interface Visit {
  readonly kind: 'visit'
  /** One of `TENANTS`: its machine and its client id. */
  readonly tenant: string
  /** Default: it does not authenticate. With OAUTHBEARER, any password but `FIRST_PASSWORD` gives an expired token. */
  readonly login?: { readonly user: string; readonly mechanism: SaslMechanism; readonly password: string }
  /** Names of `programs/security/probes.ts`. */
  readonly requests: readonly string[]
  /** The topic, group and transactional id that the requests name. Fetches name the plan's first topic instead. */
  readonly resource: string
  readonly pauseMs: number
}

/** A tenant sends the requests that concern some permissions, as a user of its own whose ACLs never change. */
export interface Audit {
  readonly kind: 'audit'
  readonly tenant: string
  /** With `Allow`, the user gets only these permissions. With `Deny`, it gets all others. */
  readonly permissionType: 'Allow' | 'Deny'
  /** For example `Topic:Read`. */
  readonly permissions: readonly string[]
  /** What the requests name. The ACLs cover all names with these prefixes. */
  readonly resources: Readonly<Record<'Topic' | 'Group' | 'TransactionalId', string>>
  /** Decides the order and the versions of the requests. */
  readonly variant: number
}

/** The user of an audit. */
export function auditorOf({ id }: AuditStep): string {
  return `auditor-${id}`
}

/** A tenant asks what it may do with resources that have the `SURVEYED_NAMES`, as a user of its own whose ACLs never change. */
export interface Survey {
  readonly kind: 'survey'
  readonly tenant: string
  readonly acls: readonly Omit<PlannedAcl, 'principal'>[]
  /** Whether it is the administrator's user instead, to whom no ACL applies. Default: no. */
  readonly isSuperUser?: boolean
}

/** A member subscribes to a pattern that fits all of the workload's topics, as a user who may not describe the `hidden` one. */
export interface PatternMatch {
  readonly kind: 'match-pattern'
  readonly hidden: string
}

/** The administrator sets a limit for `BURST_MS`, and the greedy tenant tries to exceed it. */
export interface Burst {
  readonly kind: 'burst'
  /** Its mutations, its pushes of metrics, or the new connections of its address, of every broker or of their listener. */
  readonly of: (typeof BURST_KINDS)[number]
  readonly perSecond: number
}

export const BURST_KINDS = ['mutations', 'metrics', 'address', 'broker', 'listener'] as const
export const BURST_MS = 3500

/** The user of a survey. */
export function surveyorOf({ id, isSuperUser }: SurveyStep): string {
  return isSuperUser ? ADMIN_USER : `surveyor-${id}`
}

/** The first is a prefix of the second. No workload has a resource with such a name. */
export const SURVEYED_NAMES = ['surveyed', 'surveyed-a'] as const

/** In a plan with audits, everybody may do everything with resources of this name. No topic can have it. */
export const OPEN_RESOURCE = 'open?'

/** An ACL with the names of `protocol/acls.ts` in place of its numbers. */
export type PlannedAcl = { readonly [Field in keyof AclBinding]: string }

export const QUOTA_KEYS = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage'] as const
/** No simulated client comes near a quota of this value. */
export const UNREACHABLE_QUOTA = 1_000_000_000
export type QuotaKey = (typeof QUOTA_KEYS)[number]

/** The administrator's machine and client id. */
export const ADMINISTRATOR = 'security-administrator'
export const TENANT_USERS: readonly string[] = ['alice', 'bob']
/** No workload has a topic, group or transactional id with one of these names. */
export const TENANT_RESOURCES: readonly string[] = ['private-a', 'private-ab', 'shared']
export const NODE_USER = 'node'
export const ADMIN_USER = 'admin'
export const APP_USER = 'app'
/** Every user starts with this password. */
export const FIRST_PASSWORD = 'first'

const USERS = [NODE_USER, ADMIN_USER, APP_USER, ...TENANT_USERS]
const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const
/** Far more than the clocks of generated plans are ever wrong by. */
const TOKEN_SKEW_MS = 999_999_999
const TOKEN_SECONDS = 100_000_000

/** The SCRAM credentials with which the cluster is formatted. */
export const firstScramUsers = USERS.flatMap((name) =>
  SCRAM_MECHANISMS.map((mechanism) => ({ mechanism, name, password: FIRST_PASSWORD })),
)

/** The credentials of a user whose password never changes. */
export function credentialsOf(username: string, mechanism: SaslMechanism): ClientSasl {
  return mechanism === 'OAUTHBEARER'
    ? { mechanism, unsecuredClaims: { sub: username }, lifetimeSeconds: TOKEN_SECONDS }
    : { mechanism, username, password: FIRST_PASSWORD }
}

/** Whether a plan's listeners use SASL. Otherwise its `security` has only quotas, if it has any. */
export function hasSasl({ security }: { readonly security?: PlannedSecurity }): boolean {
  return security?.clients !== undefined
}

/** How a client with this mechanism connects as such a user. */
export function securityOf(username: string, mechanism: SaslMechanism | undefined): ClientSecurity {
  return mechanism === undefined ? {} : { sasl: credentialsOf(username, mechanism) }
}

/** Whether a change limits the workload's clients. Without SASL, they share the quota of the default client id. */
export function limitsWorkload(change: QuotaChange, plan: { readonly security?: PlannedSecurity }): boolean {
  return hasSasl(plan) ? change.user === APP_USER : change.clientId === null
}

const NODE_LOGIN = `username="${NODE_USER}" password="${FIRST_PASSWORD}"`

/** The setting that has the PLAIN users of a broker's listener. */
export const PLAIN_USERS = 'listener.name.plaintext.plain.sasl.jaas.config'

/** A value of `PLAIN_USERS` in which one user has another password, or none. */
export function plainUsersWith(user: string, password: string | null): string {
  return `org.apache.kafka.common.security.${plainModule({ [user]: password })};`
}

function plainModule(changed: Readonly<Record<string, string | null>> = {}): string {
  const users = USERS.flatMap((user) =>
    changed[user] === null ? [] : `user_${user}="${changed[user] ?? FIRST_PASSWORD}"`,
  )
  return `plain.PlainLoginModule required ${NODE_LOGIN} ${users.join(' ')}`
}

/** The settings of every node. The listeners keep their default names. */
export function securitySettings(security: PlannedSecurity): Readonly<Record<string, string>> {
  const { brokers, controllers, sessionMs, withoutAcls } = security
  // With the default of 11, the first ten seconds of a quota could be used at once.
  const window = { 'quota.window.num': '2' }
  if (brokers === undefined || controllers === undefined) return window
  const scram = `scram.ScramLoginModule required ${NODE_LOGIN}`
  const modules = {
    PLAIN: plainModule(),
    'SCRAM-SHA-256': scram,
    'SCRAM-SHA-512': scram,
    OAUTHBEARER: `oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="${NODE_USER}" unsecuredLoginLifetimeSeconds="${TOKEN_SECONDS}" unsecuredValidatorAllowableClockSkewMs="${TOKEN_SKEW_MS}"`,
  }
  const jaas = ['plaintext', 'controller'].flatMap((listener) =>
    Object.entries(modules).map(([mechanism, module]) => [
      `listener.name.${listener}.${mechanism.toLowerCase()}.sasl.jaas.config`,
      `org.apache.kafka.common.security.${module};`,
    ]),
  )
  const superUsers = [NODE_USER, ADMIN_USER, ...(withoutAcls === 'allow' ? [APP_USER] : [])]
  return {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': Object.keys(modules).join(','),
    'sasl.mechanism.inter.broker.protocol': brokers,
    'sasl.mechanism.controller.protocol': controllers,
    ...Object.fromEntries(jaas),
    ...window,
    ...(sessionMs !== undefined && { 'connections.max.reauth.ms': String(sessionMs) }),
    ...(withoutAcls !== undefined && {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': superUsers.map((user) => `User:${user}`).join(';'),
      'allow.everyone.if.no.acl.found': String(withoutAcls === 'allow'),
    }),
  }
}
