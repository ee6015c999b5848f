/** Resolves `$ref` within a schema and the schemas it references by name. Nothing is ever fetched. */

import { unlessFailed } from '../../../world/caught.ts'
import { isArray, isObject, type Json, MissingReference, SchemaError } from '../json.ts'

/** A value in a document, with the URI that its own references are relative to. */
export interface Place {
  readonly json: Json
  readonly base: string
  readonly draft: Draft
}

/** A longer `$id` is ignored, because it would be repeated in the URI of every schema and anchor inside it. */
const URI_LENGTH_MAX = 1000
const META_SCHEMA = /^https?:\/\/json-schema\.org\/(draft-0[467]|draft\/(2019-09|2020-12))\/schema$/

export type Draft = 4 | 7 | 2019 | 2020

/** Draft 6 counts as 7, which is also the default, as in Confluent's registry. */
export function draftOf(document: Json): Draft {
  const uri = isObject(document) ? String(document.get('$schema')) : ''
  if (uri.includes('2020-12')) return 2020
  if (uri.includes('2019-09')) return 2019
  return uri.includes('draft-04') ? 4 : 7
}

/** The place of a value inside another. */
export function inside({ base, draft }: Place, json: Json): Place {
  const [uri = ''] = idOf(json, draft).split('#')
  const own = resolveUri(base, uri)
  return { json, draft, base: own.length > URI_LENGTH_MAX ? base : own }
}

/** An index of the documents that `$ref` may point into. */
export class References {
  /** Documents, embedded schemas with an `$id`, and anchors. */
  readonly #places = new Map<string, Place>()

  /** Returns the root of the document. */
  add(name: string, json: Json): Place {
    const root = inside({ json, base: resolveUri('', name), draft: draftOf(json) }, json)
    this.#places.set(name, root).set(root.base, root)
    this.#index(root)
    return root
  }

  /** @throws {SchemaError} if it points to nothing. */
  resolve(from: Place, reference: string): Place | 'meta-schema' {
    const [uri = '', fragment = ''] = reference.split('#')
    let place = this.#places.get(resolveUri(from.base, uri)) ?? this.#places.get(uri)
    if (place === undefined && META_SCHEMA.test(uri)) return 'meta-schema'
    const problem = `$ref ${reference} points to nothing; other schemas must be registered and listed in "references"`
    if (place === undefined) throw new MissingReference(uri, problem)
    const [anchor, ...steps] = decoded(fragment).split('/')
    if (anchor !== '') place = this.#places.get(`${place.base}#${anchor}`)
    for (const step of steps) place = place && follow(place, step.replaceAll('~1', '/').replaceAll('~0', '~'))
    if (place !== undefined) return place
    throw new SchemaError(problem)
  }

  #index(place: Place): void {
    const { json, base, draft } = place
    if (!isObject(json) && !isArray(json)) return
    if (!this.#places.has(base)) this.#places.set(base, place)
    const anchors = isObject(json)
      ? [json.get('$anchor'), json.get('$dynamicAnchor'), idOf(json, draft).split('#')[1]]
      : []
    for (const anchor of anchors) if (typeof anchor === 'string') this.#places.set(`${base}#${anchor}`, place)
    for (const value of json.values()) this.#index(inside(place, value))
  }
}

function idOf(json: Json, draft: Draft): string {
  const id = isObject(json) ? json.get(draft === 4 ? 'id' : '$id') : undefined
  return typeof id === 'string' ? id : ''
}

function follow(place: Place, step: string): Place | undefined {
  const { json } = place
  const next = isObject(json) ? json.get(step) : isArray(json) ? json[Number(step)] : undefined
  if (next !== undefined) return inside(place, next)
  // Confluent's registry also finds `definitions` under their later name.
  return step === '$defs' ? follow(place, 'definitions') : undefined
}

function decoded(fragment: string): string {
  return unlessFailed(() => decodeURIComponent(fragment)) ?? fragment
}

/** RFC 3986, section 5.2, for URIs without a query. The base may itself be relative. */
function resolveUri(base: string, uri: string): string {
  if (uri === '') return base
  if (/^[a-z][a-z0-9+.-]*:/i.test(uri)) return uri
  const origin = /^[^/]*\/\/[^/]*/.exec(base)?.[0] ?? ''
  const segments = uri.startsWith('/') ? [] : base.slice(origin.length).split('/').slice(0, -1)
  for (const segment of uri.split('/')) {
    if (segment === '..') segments.pop()
    else if (segment !== '.') segments.push(segment)
  }
  return origin + segments.join('/')
}
