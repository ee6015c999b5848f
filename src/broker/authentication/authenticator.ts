/** The mechanisms of a node's SASL listeners, and the counts of their outcomes. */

import { SCRAM } from '../../wire/sasl/scram.ts'
import { assert } from '../../world/assert.ts'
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
  for (const settings of [...listeners.values()].flat()) {
    if (settings.kind !== 'signed tokens' || loaded.has(settings.keysUrl)) continue
    const keys = await promised<TokenKeys | string>(world.promises, (done) =>
      world.cryptography.loadTokenKeys(settings.keysUrl, (result) => done(undefined, result)),
    )
    if (typeof keys === 'string') {
      throw new SettingError([{ kind: 'invalid', message: `sasl.oauthbearer.jwks.endpoint.url: ${keys}` }])
    }
    loaded.set(settings.keysUrl, keys)
  }
  return loaded
}

interface AuthenticatorOptions {
  readonly world: World
  readonly observer: Observer
  readonly image: MetadataImage
  /** By listener name. */
  readonly listeners: ReadonlyMap<string, ListenerSasl>
  readonly tokenKeys: KeysByUrl
  readonly rules: AuthenticationRules
}

export class Authenticator {
  readonly rules: AuthenticationRules
  /** Totals since the start of the node. */
  readonly counts = { successful: 0, failed: 0, reauthenticated: 0, failedReauthentications: 0, expiredConnections: 0 }
  readonly #options: AuthenticatorOptions
  readonly #listeners = new Map<string, ReadonlyMap<string, OfferedMechanism>>()

  constructor(options: AuthenticatorOptions) {
    this.rules = options.rules
    this.#options = options
    this.offer(options.listeners, options.tokenKeys)
  }

  /** Sets the mechanisms of listeners that are about to open. */
  offer(listeners: ReadonlyMap<string, ListenerSasl>, tokenKeys: KeysByUrl): void {
    const options = { ...this.#options, tokenKeys }
    for (const [name, mechanisms] of listeners) {
      const offer = (each: MechanismSettings) => ({ start: startOf(each, options), sessionMsMax: each.sessionMsMax })
      this.#listeners.set(name, new Map(mechanisms.map((each) => [each.mechanism, offer(each)])))
      if (mechanisms.some(({ kind }) => kind === 'unsecured tokens')) {
        options.observer.warn(
          `listener ${name} accepts unsecured OAUTHBEARER tokens, so a client can claim any name; set sasl.oauthbearer.jwks.endpoint.url to require signed ones`,
        )
      }
    }
  }

  /** The mechanisms of a SASL listener, by name. */
  mechanismsOf(listener: string): ReadonlyMap<string, OfferedMechanism> {
    const mechanisms = this.#listeners.get(listener)
    assert(mechanisms !== undefined, 'a SASL listener has mechanisms')
    return mechanisms
  }
}

function startOf(settings: MechanismSettings, { world, image, tokenKeys }: AuthenticatorOptions): Evaluate {
  switch (settings.kind) {
    case 'passwords':
      return plainMechanism(world.cryptography, settings.passwords)
    case 'scram': {
      const { type } = SCRAM[settings.mechanism]
      return scramMechanism(world, settings.mechanism, (user) => image.scramCredentials.get(user, type))
    }
    case 'unsecured tokens':
      return unsecuredTokenMechanism(world.clock, settings)
    case 'signed tokens':
      return signedTokenMechanism(world.clock, settings, tokenKeys.get(settings.keysUrl)!)
  }
}
