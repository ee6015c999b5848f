/**
 * What the ACLs allow one principal at one host. Every question is answered from the current ACLs; no decision is cached.
 * Source: Kafka's `StandardAuthorizerData` and `Authorizer.authorizeByResourceType`; KIP-801, KIP-679.
 */

import { aclOperation, aclPatternType, aclPermissionType, EVERY_PRINCIPAL, WILDCARD } from '../../protocol/acls.ts'
import { type AclRecord, type Acls, granteeKey } from '../metadata/acl-table.ts'
import type { AuthorizationRules } from './rules.ts'

/** An operation on a type of resource, with the numbers of the protocol. */
export interface Action {
  readonly resourceType: number
  readonly operation: number
}

export interface AclAccessOptions {
  readonly acls: () => Acls
  readonly rules: AuthorizationRules
  /** `allow.everyone.if.no.acl.found`. */
  readonly allowsEveryone: boolean
}

export class AclAccess {
  readonly #options: AclAccessOptions
  readonly #principal: string
  readonly #host: string
  #known: { readonly revision: symbol; readonly grantees: readonly string[] } | undefined

  constructor(options: AclAccessOptions, principal: string, host: string) {
    this.#options = options
    this.#principal = principal
    this.#host = host
  }

  /** The keys under which ACLs for this principal at this host can be stored. */
  get #grantees(): readonly string[] {
    const { subnets } = this.#options.acls()
    if (this.#known?.revision === subnets.revision) return this.#known.grantees
    const hosts = [this.#host, WILDCARD, ...(this.#options.rules.matchesSubnets ? subnets.containing(this.#host) : [])]
    const grantees = [this.#principal, EVERY_PRINCIPAL].flatMap((principal) =>
      hosts.map((host) => granteeKey({ principal, host })),
    )
    this.#known = { revision: subnets.revision, grantees }
    return grantees
  }

  allows(action: Action, name: string): boolean {
    const { acls, rules, allowsEveryone } = this.#options
    const patterns = acls().covering(action.resourceType, name)
    const own = this.#concerning(patterns, action.operation)
    const findings = { hasAcls: patterns.length > 0, isAllowed: own.some(isAllow), isDenied: !own.every(isAllow) }
    return rules.permits(findings, allowsEveryone)
  }

  /** The ACLs that deny the action on this resource. */
  denials(action: Action, name: string): readonly AclRecord[] {
    const patterns = this.#options.acls().covering(action.resourceType, name)
    return this.#concerning(patterns, action.operation).filter((acl) => !isAllow(acl))
  }

  /** Whether the action is allowed on some resource, which need not exist. Implied operations do not count. */
  allowsSome(action: Action): boolean {
    // Only wildcards apply to the empty name, so it stands for the resources that no ACL names.
    if (this.allows(action, '')) return true
    const acls = this.#options.acls()
    for (const grantee of this.#grantees) {
      for (const operation of [action.operation, aclOperation.All]) {
        for (const acl of acls.ofGrantee(grantee, action.resourceType, operation)) {
          if (isAllow(acl) && !this.denials(action, acl.resourceName).some((deny) => cancels(deny, acl))) return true
        }
      }
    }
    return false
  }

  #concerning(patterns: ReturnType<Acls['covering']>, operation: number): readonly AclRecord[] {
    const found: AclRecord[] = []
    for (const pattern of patterns) {
      for (const grantee of this.#grantees) {
        const acls = pattern.get(grantee)
        if (acls === undefined) continue
        for (const acl of acls) if (this.#options.rules.concerns(acl, operation)) found.push(acl)
      }
    }
    return found
  }
}

function isAllow({ permissionType }: AclRecord): boolean {
  return permissionType === aclPermissionType.Allow
}

/** Whether a Deny that applies to the name of an Allow leaves no resource of that Allow. */
function cancels(deny: AclRecord, allow: AclRecord): boolean {
  if (isWildcard(deny) || isWildcard(allow)) return isWildcard(deny)
  return deny.patternType === aclPatternType.Prefixed || allow.patternType === aclPatternType.Literal
}

function isWildcard({ patternType, resourceName }: AclRecord): boolean {
  return patternType === aclPatternType.Literal && resourceName === WILDCARD
}
