/**
 * The laws of classic groups, watched over everything that members receive: each request is answered once, a generation has
 * one assignment, and who was replaced or left behind can neither commit nor believe that it has its partitions.
 */

import type { Identity } from './group-member.ts'

export class BrokenGroupLaw extends Error {}

export class GroupLaws {
  readonly #answered = new Set<number>()
  /** For each generation in which an assignment was sent: which one. */
  readonly #assignments = new Map<number, string>()
  #latestGeneration = 0
  /** The incarnation of each static member that received its assignment last, and those before it. */
  readonly #lives = new Map<string, string>()
  readonly #pastLives = new Set<string>()

  answered(token: number): void {
    law(!this.#answered.has(token), `request ${token} is answered twice`)
    this.#answered.add(token)
  }

  isAnswered(token: number): boolean {
    return this.#answered.has(token)
  }

  /** A member receives its part of an assignment: `<generation>/<number of the assignment>/<member>`, or ''. */
  assigned({ memberId, instanceId, generation }: Identity, part: string): void {
    this.#latestGeneration = Math.max(this.#latestGeneration, generation)
    if (instanceId !== null) this.#tookPlace(instanceId, memberId)
    if (part === '') return
    const [made = '', number = '', owner = ''] = part.split('/')
    law(Number(made) === generation, `${memberId} gets an assignment of ${made} in generation ${generation}`)
    const known = this.#assignments.get(generation) ?? number
    law(known === number, `generation ${generation} has the assignments ${known} and ${number}`)
    this.#assignments.set(generation, number)
    law(owner === memberId || instanceId !== null, `${memberId} gets the part of ${owner}`)
  }

  /** A member may go on with what it has, or commit it. */
  trusted({ memberId, generation }: Identity, what: string): void {
    const latest = this.#latestGeneration
    law(generation >= latest, `${memberId} ${what} in generation ${generation}, and ${latest} has its partitions`)
    law(!this.#pastLives.has(memberId), `${memberId} ${what}, and another has taken its place`)
  }

  #tookPlace(instanceId: string, memberId: string): void {
    const before = this.#lives.get(instanceId)
    law(!this.#pastLives.has(memberId), `${memberId} gets its part, and another has taken its place`)
    if (before !== undefined && before !== memberId) this.#pastLives.add(before)
    this.#lives.set(instanceId, memberId)
  }
}

function law(holds: boolean, message: string): void {
  if (!holds) throw new BrokenGroupLaw(message)
}
