/** The mechanisms of a node's SASL listeners, and the counts of their outcomes. */

import { SCRAM } from '../../wire/sasl/scram.ts'
import type { TokenKeys } from '../../world/cryptography.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import type { ListenerSasl, MechanismSettings } from '../config/sasl/listener-sasl.ts'
import { SettingError } from '../config/setting.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { Observer } from '../observe/observer.ts'
import type { Evaluate } from './mechanism.ts'
import { signedTokenMechanism, unsecuredTokenMechanism } from './oauth-bearer.ts'
import { plainMechanism } from './plain.ts'
import type { AuthenticationRules } from './rules.ts'
import { scramMechanism } from './scram.ts'

/** A mechanism that a listener offers. */
export interface OfferedMechanism {
  /** Evaluates a client's first message. */
  readonly start: Evaluate
  /** The longest lifetime of a session, or 0 if there is no limit. */
  readonly sessionMsMax: number
}

/** The keys for signed tokens, by URL. */
export type KeysByUrl = ReadonlyMap<string, TokenKeys>

/** Loads the keys that the listeners need. @throws {SettingError} */
export async function loadTokenKeys(world: World, listeners: ReadonlyMap<string, ListenerSasl>): Promise<KeysByUrl> {
  const loaded = new Map<string, TokenKeys>()
  const message = await loadMissingKeys(world, [...listeners.values()].flat(), loaded)
  if (message !== undefined) throw new SettingError([{ kind: 'invalid', message }])
  return loaded
}

/** Returns the first problem. */
async function loadMissingKeys(
  world: World,
  mechanisms: ListenerSasl,
  loaded: Map<string, TokenKeys>,
): Promise<string | undefined> {
  for (const settings of mechanisms) {
    if (settings.kind !== 'signed tokens' || loaded.has(settings.keysUrl)) continue
    const keys = await promised<TokenKeys | string>(world.promises, (done) =>
      world.cryptography.loadTokenKeys(settings.keysUrl, (result) => done(undefined, result)),
    )
    if (typeof keys === 'string') return `sasl.oauthbearer.jwks.endpoint.url: ${keys}`
    loaded.set(settings.keysUrl, keys)
  }
  return undefined
}

interface AuthenticatorOptions {
  readonly world: World
  readonly observer: Observer
  readonly image: MetadataImage
  readonly tokenKeys: KeysByUrl
  readonly rules: AuthenticationRules
}

export class Authenticator {
  readonly rules: AuthenticationRules
  /** Totals since the start of the node. */
  readonly counts = { successful: 0, failed: 0, reauthenticated: 0, failedReauthentications: 0, expiredConnections: 0 }
  readonly #options: AuthenticatorOptions
  readonly #listeners = new Map<string, ReadonlyMap<string, OfferedMechanism>>()
  readonly #tokenKeys: Map<string, TokenKeys>
  /** The listeners about whose unsecured tokens it has warned. */
  readonly #unsecured = new Set<string>()
  #isLoaded = false

  constructor(options: AuthenticatorOptions) {
    this.rules = options.rules
    this.#options = options
    this.#tokenKeys = new Map(options.tokenKeys)
  }

  /** The image has caught up. Until then SCRAM knows no user, because the image may have credentials that were deleted since. */
  loaded(): void {
    this.#isLoaded = true
  }

  hasKeysOf(mechanisms: ListenerSasl): boolean {
    return mechanisms.every((each) => each.kind !== 'signed tokens' || this.#tokenKeys.has(each.keysUrl))
  }

  /** Resolves to the problem, if there is one. */
  loadKeysOf(mechanisms: ListenerSasl): Promise<string | undefined> {
    return loadMissingKeys(this.#options.world, mechanisms, this.#tokenKeys)
  }

  /** Sets the mechanisms for the later logins on a listener. Their keys must be loaded. */
  offer(listener: string, mechanisms: ListenerSasl): void {
    if (this.#listeners.has(listener) && !this.rules.followsChangedSettings) return
    const offer = (each: MechanismSettings) => ({ start: this.#startOf(each), sessionMsMax: each.sessionMsMax })
    this.#listeners.set(listener, new Map(mechanisms.map((each) => [each.mechanism, offer(each)])))
    if (!mechanisms.some(({ kind }) => kind === 'unsecured tokens')) this.#unsecured.delete(listener)
    else if (!this.#unsecured.has(listener)) {
      this.#unsecured.add(listener)
      this.#options.observer.warn(
        `listener ${listener} accepts unsecured OAUTHBEARER tokens, so a client can claim any name; set sasl.oauthbearer.jwks.endpoint.url to require signed ones`,
      )
    }
  }

  /** The mechanisms of a SASL listener, by name. */
  mechanismsOf(listener: string): ReadonlyMap<string, OfferedMechanism> {
    return this.#listeners.get(listener) ?? new Map()
  }

  #startOf(settings: MechanismSettings): Evaluate {
    const { world, image } = this.#options
    switch (settings.kind) {
      case 'passwords':
        return plainMechanism(world.cryptography, settings.passwords)
      case 'scram': {
        const { type } = SCRAM[settings.mechanism]
        const credentialOf = (user: string) => (this.#isLoaded ? image.scramCredentials.get(user, type) : undefined)
        return scramMechanism(world, settings.mechanism, credentialOf)
      }
      case 'unsecured tokens':
        return unsecuredTokenMechanism(world.clock, settings)
      case 'signed tokens':
        return signedTokenMechanism(world.clock, settings, this.#tokenKeys.get(settings.keysUrl)!)
    }
  }
}
