/**
 * A node's authorizer, with the semantics of Kafka's `StandardAuthorizer` (KIP-801). It decides from the ACLs in the metadata
 * image, so a change takes effect on a node when that node applies it.
 *
 * Super users may do everything. Everybody else is refused until the node has caught up with the metadata log, because a
 * missing Deny could otherwise open a resource.
 */

import { aclOperation, aclResourceType } from '../../protocol/acls.ts'
import type { Clock } from '../../world/clock.ts'
import type { Shell } from '../../world/shell.ts'
import { superUsersOf } from '../config/authorizer-settings.ts'
import type { BrokerSettings } from '../config/broker-settings.ts'
import type { MetadataImage } from '../metadata/image.ts'
import { aclHost } from '../metadata/ip-address.ts'
import type { Observer } from '../observe/observer.ts'
import { type Access, operationBits, type Permission, partsOf, unrestricted } from './access.ts'
import { AclAccess, type AclAccessOptions, type Action } from './acl-access.ts'
import { DenialLog } from './denial-log.ts'
import type { AuthorizationRules } from './rules.ts'

export interface AuthorizerOptions {
  readonly clock: Clock
  readonly shell?: Shell | undefined
  readonly observer: Observer
  readonly settings: BrokerSettings
  readonly image: Pick<MetadataImage, 'acls'>
  readonly rules: AuthorizationRules
}

/** The sender of a request. It must not change. */
export interface Identity {
  readonly principal: string
  readonly clientHost: string
  /** Set for a node's requests to itself, which are not checked. */
  readonly isThisNode?: true
}

export class Authorizer {
  readonly rules: AuthorizationRules
  readonly #superUsers: ReadonlySet<string>
  readonly #accessOptions: AclAccessOptions
  readonly #log: DenialLog
  /** Saves building the keys of a sender for each of its requests. */
  readonly #byIdentity = new WeakMap<Identity, AclAccess>()
  readonly #actions = new Map<Permission, Action>()
  #isLoaded = false

  constructor({ clock, shell = 'posix', observer, settings, image, rules }: AuthorizerOptions) {
    this.rules = rules
    this.#superUsers = new Set(superUsersOf(settings.value('super.users')))
    const allowsEveryone = settings.value('allow.everyone.if.no.acl.found')
    this.#accessOptions = { acls: () => image.acls, rules, allowsEveryone }
    this.#log = new DenialLog(clock, observer, shell)
  }

  /** Called once the image has all ACLs that were committed before this node started. */
  loaded(): void {
    this.#isLoaded = true
  }

  /** What the sender of a request may do, or undefined if that is not known yet. */
  accessOf(identity: Identity, apiName: string): Access | undefined {
    const { principal, clientHost } = identity
    if (identity.isThisNode === true || this.#superUsers.has(principal)) return unrestricted
    const sender = () => ({ principal, host: aclHost(clientHost), apiName })
    if (!this.#isLoaded && this.rules.beforeAclsAreLoaded === 'refuse') {
      this.#log.refusedBeforeLoading(sender())
      return undefined
    }
    const acls = this.#aclAccessOf(identity)
    return {
      allows: (permission, name) => {
        const action = this.#actionOf(permission)
        if (acls.allows(action, name)) return true
        this.#log.denied(sender(), permission, name, () => acls.denials(action, name)[0])
        return false
      },
      allowsQuietly: (permission, name) => acls.allows(this.#actionOf(permission), name),
      allowsSome: (permission) => acls.allowsSome(this.#actionOf(permission)),
      operationsOn: (type, name) =>
        operationBits(type, (operation) => acls.allows({ resourceType: aclResourceType[type], operation }, name)),
    }
  }

  #aclAccessOf(identity: Identity): AclAccess {
    const known = this.#byIdentity.get(identity)
    if (known !== undefined) return known
    const access = new AclAccess(this.#accessOptions, identity.principal, aclHost(identity.clientHost))
    this.#byIdentity.set(identity, access)
    return access
  }

  #actionOf(permission: Permission): Action {
    const known = this.#actions.get(permission)
    if (known !== undefined) return known
    const { type, operation } = partsOf(permission)
    const action = { resourceType: aclResourceType[type], operation: aclOperation[operation] }
    this.#actions.set(permission, action)
    return action
  }
}
