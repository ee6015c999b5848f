/** Adds the decisions of the nodes to the story of a case, in the words of the simulator's timeline. */

import type { SimDisk } from '../../sim/devices/sim-disk/sim-disk.ts'
import { SPARE } from '../../sim/faults/backup/spare-machine.ts'
import type { Problem } from '../../sim/invariants/invariant.ts'
import { isClientFact } from '../../sim/model/clients/clients.ts'
import type { Fact } from '../../sim/model/facts.ts'
import type { Model } from '../../sim/model/model.ts'
import type { Line } from '../../sim/story/entry.ts'
import { MemberNames } from '../../sim/story/member-names.ts'
import { Timeline } from '../../sim/story/timeline.ts'
import type { Context } from './property.ts'

export interface Telling {
  readonly context: Pick<Context, 'note' | 'isTold'>
  /** What the story calls a node or a client. */
  nameOf(node: number): string
  /** For each of them, a power loss tells what it has destroyed. */
  readonly disks?: readonly SimDisk[]
  /** Whether a line is shown. `type` is that of its fact. Default: all lines that are not routine. */
  shows?(line: Line, type: string): boolean
}

export class Narrator extends Timeline {
  readonly #model: Model
  readonly #telling: Telling
  readonly #members: MemberNames

  constructor(model: Model, telling: Telling) {
    const members = new MemberNames()
    super({ moment: () => ({ atUs: model.nowUs, event: 0 }), nameOf: telling.nameOf, members })
    this.#model = model
    this.#telling = telling
    this.#members = members
    model.listen(members.listeners)
    this.follow(model)
    for (const disk of telling.disks ?? []) this.followDisk(disk, model)
  }

  override add(who: string, given: string | Line, type = ''): void {
    super.add(who, given, type)
    const { context, shows = isNotable } = this.#telling
    const line = typeof given === 'string' ? { what: given } : given
    // The file that reserves disk space has no content, so its fate explains nothing.
    if (line.what.includes('.samsa-reserve')) return
    const name = line.who ?? who
    const subject = who === 'metadata' ? 'the metadata changes:' : name === SPARE.hostName ? 'the spare broker' : name
    if (line.kind === 'judged' || shows(line, type)) context.note(this.#members.replaceIn(`${subject} ${line.what}`))
  }

  /** Tells the fact that violates an invariant, if it has no line yet. Returns the problem with the names of members. */
  judge(problem: Problem, fact: Fact): string {
    if (!isClientFact(fact)) this.addJudgedFact(fact, this.#model, problem)
    return this.#members.replaceIn(problem.message)
  }
}

export function isNotable({ kind }: Line): boolean {
  return kind !== 'routine'
}
