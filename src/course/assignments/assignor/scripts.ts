/** Tries `assignor` in a group whose members come and go. It judges what the members read, and when. */

import { inBoth } from '../../../lab/bilingual.ts'
import { type Ownership, ownershipsIn } from '../../../lab/recording/owners.ts'
import { memberOf } from '../../../lab/scenes/clusters.ts'
import { partitionName, TOPIC } from '../../../lab/scenes/scene.ts'
import type { Action } from '../../../lab/script/act.ts'
import type { Attempt, Scripts } from '../../engine/attempt.ts'
import { Failure } from '../../engine/failure.ts'
import { sceneOf } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'

/** Each demand includes those before it. */
type Demand = 'balanced' | 'sticky' | 'cooperative'

/** A list happens at once. It must include a kill: the group waits for the dead member, so one rebalance sees the whole list. */
type Step = Action | readonly Action[]

const SESSION_MS = 1500
/** A group without a rebalance for this long has settled. */
const QUIET_MS = 1200
const REBALANCES_MAX = 10

const join = (name: string): Action => ({ kind: 'start', who: `app-${name}` })
const leave = (name: string, kind: 'stop' | 'kill' = 'stop'): Action => ({ kind, who: `app-${name}` })
const grow = (count: number): Action => ({ kind: 'partitions', who: TOPIC, count })

export const scripts: Scripts = {
  balanced: (attempt) => run(attempt, 'balanced', 2, [...[...'cab'].map(join), grow(7), leave('c')]),
  sticky: (attempt) =>
    run(attempt, 'sticky', 5, [
      ...[...'cadb'].map(join),
      leave('c'),
      grow(7),
      join('e'),
      leave('d', 'kill'),
      [leave('a', 'kill'), join('f')],
      [leave('b', 'kill'), leave('e', 'kill')],
    ]),
  cooperative: (attempt) =>
    run(attempt, 'cooperative', 11, [
      ...[...'bca'].map(join),
      leave('b', 'kill'),
      join('d'),
      [leave('c', 'kill'), join('e'), join('f')],
    ]),
  random(attempt) {
    const { choose } = attempt
    const partitions = choose.between('partitions', 2, 7)
    const names = choose.shuffled('names', [...'abcd'])
    const later = [
      join(names[3]!),
      leave(choose.pick('leaver', names.slice(0, 3)), choose.pick('how', ['stop', 'kill'])),
      grow(partitions + choose.between('growth', 1, 3)),
    ]
    return run(attempt, 'cooperative', partitions, [
      ...names.slice(0, 3).map(join),
      ...choose.shuffled('changes', later),
    ])
  },
}

async function run(attempt: Attempt, demand: Demand, partitions: number, steps: readonly Step[]): Promise<void> {
  const settings = {
    'group.id': 'workers',
    'partition.assignment.strategy': demand === 'balanced' ? 'range' : 'cooperative-sticky',
    'session.timeout.ms': String(SESSION_MS),
    'heartbeat.interval.ms': '400',
    'metadata.max.age.ms': '1000',
    'fetch.max.wait.ms': '1000',
  }
  const consumers = steps
    .flat()
    .flatMap(({ kind, who }) => (kind === 'start' ? { ...memberOf('workers', who), settings, isSpare: true } : []))
  const group = new Group(await Trial.start(attempt, sceneOf(1, { partitions, consumers })), demand)
  for (const step of steps) await group.undergo([step].flat())
}

class Group {
  readonly #trial: Trial
  readonly #demand: Demand
  readonly #members = new Set<string>()
  #partitions: number

  constructor(trial: Trial, demand: Demand) {
    this.#trial = trial
    this.#demand = demand
    this.#partitions = trial.scene.partitions
    if (demand !== 'cooperative') return
    trial.guard = () => {
      const failure = this.#doubleReading()
      return failure && (async () => failure)
    }
  }

  async undergo(changes: readonly Action[]): Promise<void> {
    const trial = this.#trial
    const { calls } = trial.attempt
    // The old members hear of their new shares later than a newcomer does.
    if (this.#demand === 'cooperative' && changes.some(({ kind }) => kind === 'start'))
      for (const member of this.#members) trial.delay(1, member, 50)
    for (const change of changes) {
      if (change.kind === 'partitions') this.#partitions = change.count
      else if (change.kind === 'start') this.#members.add(change.who)
      else this.#members.delete(change.who)
    }
    const [needed, revoked, first] = [this.#movesNeeded(), this.#revocations(), calls.length]
    for (const change of changes) trial.act(change)
    await trial.until(() => calls.length > first)
    for (let seen = first; seen < calls.length; await trial.until(() => calls.length > seen, QUIET_MS)) {
      seen = calls.length
      if (seen - first > REBALANCES_MAX)
        throw this.#failure(
          'The group rebalances again and again, and never settles.',
          '그룹이 리밸런스를 끝없이 반복합니다.',
        )
    }
    trial.heal()
    this.#checkShares()
    const moved = this.#revocations() - revoked
    if (this.#demand === 'balanced' || moved <= needed) return
    const what = inBoth(
      `Members had to give up ${moved} partition(s), although ${needed} would have balanced the group. Each move interrupts the work on a partition.`,
      `${needed}개만 옮기면 균형이 맞는데 멤버들이 파티션 ${moved}개를 내놓았습니다. 옮길 때마다 그 파티션의 처리가 멈춥니다.`,
    )
    throw new Failure(what, calls[first])
  }

  /** What the present members read now, or have given up. */
  #ownerships(areCurrent = true): readonly Ownership[] {
    return ownershipsIn(this.#trial.run.recorder.steps).filter(
      ({ client, untilUs }) => this.#members.has(client) && Number.isFinite(untilUs) !== areCurrent,
    )
  }

  #revocations(): number {
    return this.#ownerships(false).length
  }

  /** The number of partitions of each member, largest first. */
  #loads(): readonly number[] {
    const current = this.#ownerships()
    return [...this.#members]
      .map((member) => current.filter(({ client }) => client === member).length)
      .sort((a, b) => b - a)
  }

  #movesNeeded(): number {
    const shareAt = (rank: number): number => Math.ceil((this.#partitions - rank) / this.#members.size)
    return this.#loads().reduce((sum, load, rank) => sum + Math.max(0, load - shareAt(rank)), 0)
  }

  /** The readers of each partition. */
  #readers(): readonly (readonly [partition: string, readers: readonly string[]])[] {
    const current = this.#ownerships()
    const names = Array.from({ length: this.#partitions }, (_, index) => partitionName(index))
    return names.map((name) => [name, current.flatMap(({ partition, client }) => (partition === name ? client : []))])
  }

  #doubleReading(): Failure | undefined {
    const [name, readers] = this.#readers().find(([, { length }]) => length > 1) ?? []
    return (
      readers &&
      this.#failure(
        `${readers.join(' and ')} read ${name} at the same time, so its orders would be processed twice.`,
        `${name} 파티션을 여러 멤버(${readers.join(', ')})가 동시에 읽어서 주문이 두 번 처리될 수 있습니다.`,
      )
    )
  }

  #checkShares(): void {
    const doubled = this.#doubleReading()
    if (doubled !== undefined) throw doubled
    const [unread] = this.#readers().find(([, { length }]) => length === 0) ?? []
    if (unread !== undefined)
      throw this.#failure(
        `The group has settled, and nobody reads ${unread}.`,
        `리밸런스가 끝났는데 ${unread} 파티션을 읽는 멤버가 없습니다.`,
      )
    const loads = this.#loads()
    if (loads[0]! - loads.at(-1)! <= 1) return
    throw this.#failure(
      `The members read ${loads.join(', ')} partitions, so one falls behind while another has time to spare.`,
      `멤버별 파티션 수가 ${loads.join(', ')}개여서 한쪽은 밀리고 다른 쪽은 놉니다.`,
    )
  }

  #failure(en: string, ko: string): Failure {
    return new Failure(inBoth(en, ko), this.#trial.attempt.lastCall('assign'))
  }
}
