/** A quorum of controllers whose elections a script can steer. An epoch must have one leader, which has all that was committed before. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { asSubject } from '../../../lab/explanations/particles.ts'
import { topicOf } from '../../../lab/motion/film/subject.ts'
import type { Replica } from '../../../lab/recording/picture.ts'
import { nodesIn, type SceneNode } from '../../../lab/scenes/scene.ts'
import { apis } from '../../../protocol/apis.ts'
import { METADATA_PARTITION } from '../../../protocol/constants.ts'
import type { Attempt } from '../../engine/attempt.ts'
import { Failure } from '../../engine/failure.ts'
import { Requests } from '../../engine/requests.ts'
import { sceneOf } from '../../engine/scenes.ts'
import { Trial } from '../../engine/trial.ts'
import { quorumFootage } from './quorum-footage.ts'

/** A scene needs a broker. Its session never ends, so only the script writes to the metadata log. */
const BROKER = 9
const settings = {
  'broker.session.timeout.ms': '600000',
  'controller.quorum.election.timeout.ms': '400',
  'controller.quorum.election.backoff.max.ms': '300',
  'controller.quorum.fetch.timeout.ms': '1200',
  'controller.quorum.retry.backoff.ms': '50',
}

export class Quorum {
  readonly trial: Trial
  readonly voters: readonly number[]
  readonly #requests: Requests
  /** By epoch. */
  readonly #leaders = new Map<number, number>()
  /** For each committed batch: its offset, the epoch in which it was written, and that in which it was committed. */
  readonly #committed: { readonly offset: number; readonly writtenIn: number; readonly committedIn: number }[] = []
  #changes = 0

  private constructor(trial: Trial) {
    this.trial = trial
    this.voters = nodesIn(trial.scene, 'controller')
    this.#requests = new Requests(trial)
    trial.attempt.footage = () => quorumFootage(trial.footage())
    trial.guard = () => {
      const what = this.#findDamage()
      return what && (async () => new Failure(what, 'bold'))
    }
  }

  static async start(attempt: Attempt, size: number): Promise<Quorum> {
    const controllers = Array.from({ length: size }, (_, index): SceneNode => ({ id: index, roles: ['controller'] }))
    const scene = sceneOf(1, { nodes: [...controllers, { id: BROKER, roles: ['broker'] }], settings, consumers: [] })
    const trial = await Trial.start(attempt, scene, topicOf(METADATA_PARTITION))
    await trial.inside(async () => trial.run.machines.node(BROKER).pause(scene.endMs * 1000))
    return new Quorum(trial)
  }

  replica(node: number): Replica {
    return this.trial.picture.replicas.get(node)!
  }

  /** Waits for a leader among these voters. Returns it first, and then the rest of them. */
  async elect(among = this.voters): Promise<[number, number, number, ...number[]]> {
    const leader = () => among.find((id) => this.replica(id).role === 'leader')
    await this.trial.wait(0)
    await this.trial.expect(
      () => leader() !== undefined,
      inBoth(
        'A majority of the controllers can reach each other, but they never elect a leader.',
        '컨트롤러 과반수가 서로 통신할 수 있는데도 리더를 선출하지 못합니다.',
      ),
    )
    return [leader()!, ...among.filter((id) => id !== leader())] as [number, number, number]
  }

  /** From now on, only this node's requests for votes arrive. */
  favour(node: number): void {
    this.trial.loses = ({ from, byOpener }, api) => api === apis.vote.name && byOpener && from !== node
  }

  /** Gives a node several elections in which it has no rival. */
  async campaign(node: number): Promise<void> {
    this.favour(node)
    await this.trial.until(() => this.replica(node).role === 'leader', 5000)
    this.trial.loses = undefined
  }

  /** Asks a leader for a change of this many records. Resolves with whether it is confirmed soon. */
  async propose(leader: number, records = 1): Promise<boolean> {
    const entries = Array.from({ length: records }, () => ({
      entity: [{ entityType: 'client-id', entityName: `client-${++this.#changes}` }],
      ops: [{ key: 'producer_byte_rate', value: 1000, remove: false }],
    }))
    let isConfirmed = false
    this.#requests.call(leader, apis.alterClientQuotas, { entries, validateOnly: false }, (response) => {
      isConfirmed = response?.entries[0]?.errorCode === 0
    })
    await this.trial.wait(200)
    return isConfirmed
  }

  /** These voters, a majority, must commit a change. Returns them as `elect` does. */
  async commit(among = this.voters, records = 1): ReturnType<Quorum['elect']> {
    for (let tries = 0; tries < 30; tries++) {
      const line = await this.elect(among)
      if (await this.propose(line[0], records)) return line
    }
    const what = inBoth(
      'A majority of the controllers has stored a change, but it is never committed.',
      '컨트롤러 과반수가 변경을 저장했는데도 커밋되지 않습니다.',
    )
    throw new Failure(what, 'timid')
  }

  #findDamage(): Bilingual | undefined {
    for (const { node, role, epoch, batches, highWatermark } of this.trial.picture.replicas.values()) {
      if (role !== 'leader') continue
      const rival = this.#leaders.get(epoch) ?? node
      if (rival !== node) {
        return inBoth(
          `Controllers ${rival} and ${node} both lead epoch ${epoch}. Each can now give the same partition to a different broker.`,
          `에포크 ${epoch}의 리더가 둘입니다(컨트롤러 ${rival}, ${node}). 같은 파티션을 서로 다른 브로커에 맡길 수 있게 되었습니다.`,
        )
      }
      this.#leaders.set(epoch, node)
      const lost = this.#committed.find(
        ({ writtenIn, committedIn }, index) => committedIn < epoch && batches[index]?.epoch !== writtenIn,
      )
      if (lost !== undefined) {
        return inBoth(
          `The change at offset ${lost.offset} was committed, and now it is gone: controller ${node} leads epoch ${epoch} without it.`,
          `커밋되었던 오프셋 ${lost.offset}의 변경이 사라졌습니다. 컨트롤러 ${asSubject(node)} 이 변경 없이 에포크 ${epoch}의 리더가 되었습니다.`,
        )
      }
      for (const batch of batches.slice(this.#committed.length).filter(({ endOffset }) => endOffset <= highWatermark)) {
        this.#committed.push({ offset: batch.baseOffset, writtenIn: batch.epoch, committedIn: epoch })
      }
    }
    return undefined
  }
}
