/** Creates, replaces and deletes SCRAM credentials (KIP-554, KIP-900). The metadata log never has a password or a salted password. */

import { errorCode } from '../../protocol/errors.ts'
import type { AlterUserScramCredentialsRequest } from '../../protocol/messages/51-alter-user-scram-credentials.ts'
import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'
import { encodeUtf8 } from '../../protocol/utf8.ts'
import type { ScramMechanism } from '../../wire/sasl/client-sasl.ts'
import { ITERATIONS_MAX, ITERATIONS_MIN, newNonce, SCRAM, scramKeys, scramMechanismOf } from '../../wire/sasl/scram.ts'
import { type Cryptography, HASH_BYTES } from '../../world/cryptography.ts'
import { promised } from '../../world/promises.ts'
import type { World } from '../../world/world.ts'
import type { Decider } from './decider.ts'
import { Refusal } from './refusal.ts'

type Deletion = AlterUserScramCredentialsRequest['deletions'][number]
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number]

/** Bounds the hashing that one request causes on the event loop. */
const CHANGES_MAX = 10_000
/** Bounds a record. Kafka's tools make salts of 26 bytes. */
const SALT_BYTES_MAX = 1024

/** Applies the valid changes atomically. `done` gets the outcome for each user, which is undefined for a success. */
export function alterScramCredentials(
  controller: Decider,
  { deletions, upsertions }: AlterUserScramCredentialsRequest,
  done: (outcomes: ReadonlyMap<string, Refusal | undefined>) => void,
): void {
  const changes = [...deletions, ...upsertions]
  if (changes.length > CHANGES_MAX) {
    const refusal = new Refusal(errorCode.POLICY_VIOLATION, `A request can change at most ${CHANGES_MAX} credentials`)
    return done(new Map(changes.map(({ name }) => [name, refusal])))
  }
  controller.perform(() => {
    const decisions = new Map<string, MetadataRecord | Refusal>()
    for (const change of changes) {
      const earlier = decisions.get(change.name)
      if (earlier === undefined) decisions.set(change.name, decideChange(controller, change))
      else if (!(earlier instanceof Refusal)) decisions.set(change.name, alteredTwice())
    }
    const records = [...decisions.values()].filter((each): each is MetadataRecord => !(each instanceof Refusal))
    controller.decide(records, (refusal) =>
      done(
        new Map([...decisions].map(([user, each]) => [user, refusal ?? (each instanceof Refusal ? each : undefined)])),
      ),
    )
  })
}

function alteredTwice(): Refusal {
  return new Refusal(errorCode.DUPLICATE_RESOURCE, 'A user credential cannot be altered twice in the same request')
}

function decideChange({ state, options }: Decider, change: Deletion | Upsertion): MetadataRecord | Refusal {
  const { name, mechanism: type } = change
  const mechanism = scramMechanismOf(type)
  const unacceptable = (message: string): Refusal => new Refusal(errorCode.UNACCEPTABLE_CREDENTIAL, message)
  if (name === '') return unacceptable('Username must not be empty')
  if (mechanism === undefined) return new Refusal(errorCode.UNSUPPORTED_SASL_MECHANISM, 'Unknown SCRAM mechanism')
  if (!('salt' in change)) {
    if (state.scramCredentials.get(name, type) !== undefined) {
      return { type: 'RemoveUserScramCredentialRecord', version: 0, name, mechanism: type }
    }
    return new Refusal(errorCode.RESOURCE_NOT_FOUND, 'Attempt to delete a user credential that does not exist')
  }
  if (change.iterations < ITERATIONS_MIN) return unacceptable('Too few iterations')
  if (change.iterations > ITERATIONS_MAX) return unacceptable('Too many iterations')
  if (change.salt.length > SALT_BYTES_MAX) return unacceptable(`The salt is longer than ${SALT_BYTES_MAX} bytes`)
  if (change.saltedPassword.length === 0) return unacceptable('The salted password must not be empty')
  return credentialRecord(options.world.cryptography, mechanism, change)
}

function credentialRecord(
  cryptography: Cryptography,
  mechanism: ScramMechanism,
  { name, salt, saltedPassword, iterations }: Omit<Upsertion, 'mechanism'>,
): MetadataRecord {
  const { type, algorithm } = SCRAM[mechanism]
  const { storedKey, serverKey } = scramKeys(cryptography, algorithm, saltedPassword)
  const credential = { name, mechanism: type, salt: salt.slice(), storedKey, serverKey, iterations }
  return { type: 'UserScramCredentialRecord', version: 0, ...credential }
}

/** A credential that a new cluster starts with. */
export interface ScramUser {
  readonly mechanism: ScramMechanism
  readonly name: string
  /** Either this, or `saltedPassword` and `salt`. */
  readonly password?: string
  readonly saltedPassword?: Uint8Array
  /** Default: a random one. */
  readonly salt?: Uint8Array
  /** From 4096, the default, to 16384. */
  readonly iterations?: number
}

/** Describes what is wrong with a user without quoting a secret, or returns undefined. */
export function scramUserProblem(user: ScramUser): string | undefined {
  const { mechanism, name, password, saltedPassword, salt, iterations = ITERATIONS_MIN } = user
  if (!Object.hasOwn(SCRAM, mechanism)) return `the mechanism must be ${Object.keys(SCRAM).join(' or ')}`
  if (typeof name !== 'string' || name === '') return 'a name is required'
  if (!Number.isInteger(iterations) || iterations < ITERATIONS_MIN || iterations > ITERATIONS_MAX) {
    return `iterations must be from ${ITERATIONS_MIN} to ${ITERATIONS_MAX}`
  }
  if (typeof password === 'string' && password !== '') return undefined
  if (saltedPassword === undefined || salt === undefined)
    return 'a password, or a salted password and its salt, is required'
  const bytes = HASH_BYTES[SCRAM[mechanism].algorithm]
  return saltedPassword.length === bytes ? undefined : `a salted password of ${mechanism} has ${bytes} bytes`
}

/** The records that create valid users. */
export async function scramUserRecords(world: World, users: readonly ScramUser[]): Promise<readonly MetadataRecord[]> {
  const records: MetadataRecord[] = []
  for (const { mechanism, name, password, iterations = ITERATIONS_MIN, ...given } of users) {
    const salt = given.salt ?? encodeUtf8(newNonce(world.random))
    const saltedPassword = await promised<Uint8Array>(world.promises, (done) => {
      if (!password) return done(undefined, given.saltedPassword!)
      const derivation = { algorithm: SCRAM[mechanism].algorithm, password: encodeUtf8(password), salt, iterations }
      world.cryptography.deriveKey(derivation, (key) => done(undefined, key))
    })
    records.push(credentialRecord(world.cryptography, mechanism, { name, salt, saltedPassword, iterations }))
  }
  return records
}
