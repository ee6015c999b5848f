/**
 * Kafka's UUIDs: topic ids, directory ids, incarnation ids.
 *
 * A UUID is 16 bytes on the wire. In memory it is the 22 characters that Kafka's tools print, URL-safe base64 without
 * padding, because a string is easy to compare, print and use as a map key. Random ids need the world and are generated
 * elsewhere.
 */

declare const uuidBrand: unique symbol

/** 22 characters of canonical URL-safe base64. Two strings are equal exactly when their 16 bytes are. */
export type Uuid = string & { readonly [uuidBrand]: 'Uuid' }

const ALPHABET = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'
const UNIT_OF_VALUE: readonly number[] = Array.from(ALPHABET, (letter) => letter.charCodeAt(0))
const VALUE_OF_UNIT: readonly number[] = Array.from({ length: 128 }, (_, unit) =>
  ALPHABET.indexOf(String.fromCharCode(unit)),
)

/** Sixteen zero bytes: "none". */
export const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA' as Uuid

/** The character codes of the zero id. Copying this array is cheaper than growing an empty one. */
const UNITS_OF_ZERO: readonly number[] = Array.from(ZERO_UUID, (letter) => letter.charCodeAt(0))

/** The topic id of `__cluster_metadata`: Kafka's `Uuid(0, 1)`. */
export const METADATA_TOPIC_ID = 'AAAAAAAAAAAAAAAAAAAAAQ' as Uuid

/** The id of the log directory of a replica that is lost: Kafka's `Uuid(0, 2)`. KIP-858. */
export const LOST_DIRECTORY = 'AAAAAAAAAAAAAAAAAAAAAg' as Uuid

/** The id of the log directory of a replica whose disk is full. It is samsa's own, and spells `samsa:full-disk.`. */
export const FULL_DIRECTORY = 'c2Ftc2E6ZnVsbC1kaXNrLg' as Uuid

/** Whether the id must never be generated for a topic: zero, or the metadata topic's id. */
export function isReservedUuid(uuid: Uuid): boolean {
  return uuid === ZERO_UUID || uuid === METADATA_TOPIC_ID
}

/** Reads the 16 bytes at `start`, which must be in bounds. */
export function uuidFromBytes(bytes: Uint8Array, start = 0): Uuid {
  const units = UNITS_OF_ZERO.slice()
  let at = 0
  for (let index = start; index < start + 15; index += 3) {
    const triple = (bytes[index]! << 16) | (bytes[index + 1]! << 8) | bytes[index + 2]!
    units[at++] = UNIT_OF_VALUE[triple >> 18]!
    units[at++] = UNIT_OF_VALUE[(triple >> 12) & 63]!
    units[at++] = UNIT_OF_VALUE[(triple >> 6) & 63]!
    units[at++] = UNIT_OF_VALUE[triple & 63]!
  }
  const last = bytes[start + 15]!
  units[at++] = UNIT_OF_VALUE[last >> 2]!
  units[at] = UNIT_OF_VALUE[(last & 3) << 4]!
  return String.fromCharCode.apply(undefined, units) as Uuid
}

/** The id's 16 bytes, in a new array. */
export function uuidToBytes(uuid: Uuid): Uint8Array {
  const bytes = new Uint8Array(16)
  writeUuid(uuid, bytes, 0)
  return bytes
}

/** Writes the id's 16 bytes at `position`, which must have room for them. */
export function writeUuid(uuid: Uuid, bytes: Uint8Array, position: number): void {
  let at = position
  for (let index = 0; index < 20; index += 4) {
    const triple =
      (valueAt(uuid, index) << 18) |
      (valueAt(uuid, index + 1) << 12) |
      (valueAt(uuid, index + 2) << 6) |
      valueAt(uuid, index + 3)
    bytes[at++] = triple >> 16
    bytes[at++] = (triple >> 8) & 0xff
    bytes[at++] = triple & 0xff
  }
  bytes[at] = (valueAt(uuid, 20) << 2) | (valueAt(uuid, 21) >> 4)
}

/** Parses an id. Returns undefined unless `text` is 22 canonical characters. */
export function parseUuid(text: string): Uuid | undefined {
  if (text.length !== 22) return undefined
  for (let index = 0; index < 22; index++) {
    if (valueAt(text, index) < 0) return undefined
  }
  // The last character has only two data bits. Other bits would give a second spelling of the same bytes.
  return (valueAt(text, 21) & 15) === 0 ? (text as Uuid) : undefined
}

/** The six bits of the character, or -1 if it is not in the alphabet. */
function valueAt(text: string, index: number): number {
  return VALUE_OF_UNIT[text.charCodeAt(index)] ?? -1
}
