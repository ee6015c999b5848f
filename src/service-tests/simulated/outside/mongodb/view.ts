/** What checks and handlers read. They run after every step, so answers are kept until the next write. */

import { ApplicationError } from '../../application-error.ts'
import { NotReadable } from '../databases/engine.ts'
import { allCollections, type Collection } from './catalog.ts'
import type { Shared } from './commands/operation.ts'
import { Rewriter } from './commands/rewrite.ts'
import { type Document, encode, isDocument, isList } from './protocol/bson.ts'
import { fromPlain, toPlain } from './protocol/plain-values.ts'
import { Refusal } from './protocol/replies.ts'

const ANSWERS_MAX = 1000

export class View {
  readonly #shared: Shared
  readonly #answers = new Map<string, readonly Document[]>()
  #collections: readonly Collection[] | undefined
  #writeCount = 0

  constructor(shared: Shared) {
    this.#shared = shared
  }

  /** @throws {NotReadable} while the collection is missing, because a misspelled name would otherwise pass most checks */
  query(collection: unknown, filterOrPipeline: unknown, db: unknown): unknown[] {
    const { connection, clock } = this.#shared
    const given = fromPlain(filterOrPipeline)
    if (typeof collection !== 'string' || !(isList(given) || isDocument(given)))
      throw new ApplicationError(
        "query takes a collection and a filter or a pipeline, as in query('orders', { paid: true })",
      )
    if (this.#writeCount !== clock.writes.length || this.#answers.size >= ANSWERS_MAX) {
      this.#writeCount = clock.writes.length
      this.#answers.clear()
      this.#collections = undefined
    }
    const pipeline = isList(given) ? given : [{ $match: given }]
    const command = this.#rewritten({
      aggregate: collection,
      pipeline,
      cursor: {},
      $db: this.#databaseOf(collection, db),
    })
    const answer = this.#answers.getOrInsertComputed(encode(command).toString('latin1'), () =>
      connection.readAll(command),
    )
    return answer.map((document) => toPlain(document))
  }

  #databaseOf(collection: string, db: unknown): string {
    this.#collections ??= allCollections(this.#shared.connection)
    const names = this.#collections.flatMap(({ $db, name }) => (name === collection && (db ?? $db) === $db ? $db : []))
    if (names.length === 0)
      throw new NotReadable(`the collection ${collection} does not exist; if it may stay empty, create it in \`setup\``)
    if (names.length === 1) return names[0]!
    throw new ApplicationError(
      `${names.join(' and ')} have a collection ${collection}; choose one, as in query('${collection}', {}, { db: '${names[0]}' })`,
    )
  }

  #rewritten(command: Document): Document {
    try {
      return new Rewriter(this.#shared.clock).command(command)
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      throw new ApplicationError(`a query uses the ${error.message}, which cannot be simulated; do that in JavaScript`)
    }
  }
}
