/**
 * Chooses the ids of a record that are new with it, by the names of their fields. Other ids may refer to something that must
 * exist already, such as a product, so they stay. A wrong choice shows in the printed fields, and the user can name others.
 */

import { canBeId } from './id-forms.ts'
import type { Leaf } from './leaves.ts'

const ID_WORD = /^(id|uid|uuid|guid|ulid|number|no|ref|reference)$/
/** Things that happen once. */
const OCCURRENCE =
  /^(order|payment|transaction|txn|transfer|invoice|shipment|delivery|booking|reservation|refund|job|task|notification|saga|aggregate|entity)$/
const MESSAGE = /^(event|message|msg|request|command|correlation|idempotency|ce)$/
const PERSON = /^(customer|user|client|buyer|member|owner|author|sender|recipient)$/
/** Things that a service looks up. */
const CATALOG =
  /^(product|sku|item|article|account|wallet|tenant|org|organization|merchant|seller|store|shop|restaurant|warehouse|category|plan|currency|country|region|type|status|role|method|template|schema)$/
const ENVELOPE = /^(data|payload|body|detail|after|before|meta|metadata|header|document)$/
const CREATION = /^\S*(created|registered|opened)\S*$/i
const AMOUNT = /^(quantity|qty|count|amount|price|total|sum|cent|euro|version|status|priority)$/
const FREE_TEXT = /^(title|description|message|text|content|comment|note)$/

/** The words of a name in lower case and in the singular. */
export function wordsOf(name: string): readonly string[] {
  const words =
    name
      .replace(/([a-z\d])([A-Z])/g, '$1 $2')
      .toLowerCase()
      .match(/[a-z]+/g) ?? []
  return words.map((word) => word.replace(/ies$/, 'y').replace(/(?<![su])s$/, ''))
}

/** What the field identifies: `order` for `orderId` and `order.id`, and '' for the record itself. Undefined if it is no id. */
export function nounOf({ path }: Leaf): string | undefined {
  if (path.length < 2) return undefined
  const words = wordsOf(path.at(-1)!.replace(/^(?!(?:uu|gu|ul|val|pa)id$)([a-z]{4,})id$/, '$1Id'))
  const [last = '', noun] = words.toReversed()
  if (last === 'sku') return last
  if (noun === 'idempotency') return noun
  if (!ID_WORD.test(last)) return undefined
  if (!last.endsWith('id')) return noun !== undefined && (OCCURRENCE.test(noun) || isReference(noun)) ? noun : undefined
  return noun ?? ownerOf(path)
}

/** `subject` has the words of the record's topic or route, and of its file. */
export function ownIds(leaves: readonly Leaf[], subject: readonly string[]): readonly Leaf[] {
  const all = leaves.filter(({ path, text }) => path.length > 0 && canBeId(text))
  const own = new Set(['', ...subject, ...all.flatMap(({ text }) => (CREATION.test(text) ? wordsOf(text) : []))])
  const having = (holds: (noun: string) => boolean) =>
    all.filter((leaf) => {
      const noun = nounOf(leaf)
      return noun !== undefined && holds(noun)
    })
  const named = (pattern: RegExp) =>
    all.filter(
      ({ path }) => path[0] === 'value' && own.has(ownerOf(path)) && pattern.test(wordsOf(path.at(-1)!).join('')),
    )
  // An order in the topic `customer-orders` does not create its customer.
  const isOccurrence = subject.some((word) => OCCURRENCE.test(word)) || having((noun) => noun === 'order').length > 0
  const isOwn = (noun: string) =>
    OCCURRENCE.test(noun) || MESSAGE.test(noun) || (own.has(noun) && !(isOccurrence && isReference(noun)))
  const persons = having((noun) => PERSON.test(noun) && !isOwn(noun))
  const logins = named(/^(email|emailaddress|username)$/)
  const chosen = [...having(isOwn), ...(persons.length > 0 || isOccurrence ? [] : logins)]
  const key = all.find((leaf) => leaf.path[0] === 'key' && (leaf.path.length === 1 || nounOf(leaf) !== undefined))
  const twin = key && twinOf(key, [...chosen, ...all])
  const noun = twin && nounOf(twin)
  // A service may rely on one field's records being in one partition, so a key such as `meter-7` stays if that field does.
  const isBound = twin === undefined && all.some((leaf) => leaf.isInKey && !chosen.includes(leaf))
  if (key !== undefined && !isBound && (noun === undefined ? /[\d@]/.test(key.text) : !isReference(noun)))
    chosen.push(twin ?? key)
  if (chosen.some(({ path }) => path[0] !== 'headers')) return chosen
  // Without any new id, no effect could be traced to the record.
  const [substitute] = [
    ...(noun !== undefined && PERSON.test(noun) ? [twin!] : []),
    ...logins,
    ...persons,
    ...named(/^(customer|user|buyer|recipient)(name|email)?$/),
    ...having((each) => !CATALOG.test(each)).filter(({ path }) => path[0] === 'value'),
    ...named(FREE_TEXT),
    ...named(/^name$/).filter(({ text }) => !/[a-z][A-Z]|[._-]|^[A-Z]+$/.test(text)),
    ...(key === undefined || (twin !== undefined && noun === undefined) ? [] : [twin ?? key]),
    ...all.filter(({ path, text }) => path.join() === 'value' && /^[\w-]+$/.test(text) && /\d/.test(text)),
  ]
  return substitute === undefined ? chosen : [...chosen, substitute]
}

/** Marks the fields with digits that the keys repeat. `records` have one subject. An amount may be in a key by chance. */
export function withKeyParts(records: readonly (readonly Leaf[])[]): readonly (readonly Leaf[])[] {
  const partsOf = (text: string) => `:${text.replace(/[-_:/#|.]/g, ':')}:`
  const keysOf = (leaves: readonly Leaf[]) => leaves.flatMap(({ path, text }) => (path[0] === 'key' ? text : []))
  const isInKey = ({ path, text }: Leaf, keys: readonly string[]) =>
    path[0] === 'value' && /\d/.test(text) && keys.some((key) => partsOf(key).includes(partsOf(text)))
  const others = new Set(
    records.flatMap((leaves) => {
      const keys = keysOf(leaves)
      return leaves.flatMap((leaf) => (isInKey(leaf, keys) ? [] : leaf.path.join()))
    }),
  )
  const isChance = ({ path }: Leaf) => others.has(path.join()) || AMOUNT.test(wordsOf(path.at(-1) ?? '').at(-1) ?? '')
  return records.map((leaves) => leaves.map((leaf) => (isChance(leaf) ? leaf : { ...leaf, isInKey: true })))
}

/** The field that the key repeats. A number may equal the key by chance, so its name or the other records must show that it does not. */
export function twinOf(key: Leaf, leaves: readonly Leaf[]): Leaf | undefined {
  const equal = leaves.filter(({ path, text }) => path[0] === 'value' && text === key.text)
  const isThing = ({ path }: Leaf) => OCCURRENCE.test(path.at(-1)!) || isReference(path.at(-1)!)
  return (
    equal.find((leaf) => nounOf(leaf) !== undefined) ??
    equal.find((leaf) => /\D/.test(key.text) || isThing(leaf) || leaf.isInKey)
  )
}

/** Whether a field with the same number or word as an id of these nouns is that id. Order 1 may well be for product 1. */
export function isSameId(leaf: Leaf, nouns: ReadonlySet<string>): boolean {
  const noun = nounOf(leaf)
  if (noun === undefined) return leaf.isInKey === true && leaf.text.length >= 4
  if (nouns.has(noun) || /^(|parent|original|causation)$/.test(noun) || OCCURRENCE.test(noun)) return true
  if (PERSON.test(noun) && [...nouns].some((each) => PERSON.test(each))) return true
  return leaf.text.length >= (isReference(noun) ? 6 : 4)
}

/** The nouns by which other fields may refer to this id. */
export function nounsOf(leaf: Leaf, subject: readonly string[]): readonly string[] {
  const noun = nounOf(leaf)
  if (noun) return [noun]
  return subject.some((word) => OCCURRENCE.test(word)) ? subject.filter((word) => !isReference(word)) : subject
}

function isReference(noun: string): boolean {
  return PERSON.test(noun) || CATALOG.test(noun)
}

/** The noun of the object that has the field. A name with dots is the type in an Avro union. */
function ownerOf(path: readonly string[]): string {
  const nouns = path.slice(1, -1).flatMap((name) => (name.includes('.') ? [] : (wordsOf(name).at(-1) ?? name)))
  return nouns.findLast((noun) => !ENVELOPE.test(noun)) ?? ''
}
