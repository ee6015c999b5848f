/** A broker that coordinates groups, asked through their APIs. */

import { Groups } from '../../../../src/broker/groups/groups.ts'
import { correctRules } from '../../../../src/broker/rules.ts'
import type { TransactionVerifier } from '../../../../src/broker/transactions/verification/verifier.ts'
import { type Api, apis } from '../../../../src/protocol/apis.ts'
import { errorCode, errorName } from '../../../../src/protocol/errors.ts'
import type { Decoded, Encodable, Message } from '../../../../src/protocol/schema.ts'
import { InternalTopic } from '../coordinator/internal-topic.ts'
import { askHandler } from '../handlers/ask-handler.ts'

export const SESSION_MS = 10_000

export class GroupBroker {
  groups!: Groups
  topic!: InternalTopic
  /** Only TxnOffsetCommit needs it. */
  verifier!: TransactionVerifier

  /** Checking the state visits every member, so measurements of cost turn it off. */
  static async start(
    replicas: readonly number[] = [1],
    checksState = true,
    settings: Readonly<Record<string, string>> = {},
  ): Promise<GroupBroker> {
    const broker = new GroupBroker()
    broker.topic = await InternalTopic.start({ replicas, settings }, (topic) => {
      broker.groups = new Groups({
        world: { ...topic.machine.world, checksState },
        observer: topic.observer,
        settings: topic.settings,
        rules: correctRules,
        image: topic.image,
        partitions: topic.partitions,
        hasFellowVoters: false,
        askController: () => undefined,
        // This broker has no share coordinator.
        shareState: {
          call: (_operation, _key, _fields, done) =>
            void topic.machine.world.clock.setTimer(0, () => done(errorCode.COORDINATOR_NOT_AVAILABLE, undefined)),
        },
      })
    })
    return broker
  }

  /** Asks at a version, the newest unless told; time is not let run for it. */
  begin<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    request: Encodable<Request>,
    version = api.versions.max,
  ): Promise<Decoded<Response>> {
    const { machine, settings, image, partitions } = this.topic
    const { world } = machine
    const run = (start: (done: (answer: unknown) => void) => void) =>
      new Promise<unknown>((resolve) => {
        start((answer) => {
          world.promises.mark()
          resolve(answer)
        })
      })
    const services = { world, settings, image, partitions, groups: this.groups, verifier: this.verifier }
    return askHandler({ services, listener: 'broker', run }, api, version, request)
  }

  /** Asks, and lets time run until there is an answer. */
  ask<Request extends Message, Response extends Message>(
    api: Api<Request, Response>,
    request: Encodable<Request>,
    version?: number,
  ): Promise<Decoded<Response>> {
    return this.topic.machine.run(this.begin(api, request, version))
  }

  /** Joins, with the id that is given first. */
  async join(about: Partial<Encodable<typeof apis.joinGroup.request>> = {}) {
    const first = await this.ask(apis.joinGroup, joining(about))
    if (first.errorCode !== errorCode.MEMBER_ID_REQUIRED) return first
    return this.ask(apis.joinGroup, joining({ ...about, memberId: first.memberId }))
  }

  sync(memberId: string, generationId: number, assignments: Readonly<Record<string, number>> = {}) {
    return this.ask(apis.syncGroup, {
      groupId: 'g',
      memberId,
      generationId,
      protocolType: 'consumer',
      protocolName: 'range',
      assignments: Object.entries(assignments).map(([id, part]) => ({ memberId: id, assignment: Uint8Array.of(part) })),
    })
  }

  async heartbeat(memberId: string, generationId: number): Promise<string> {
    return errorName((await this.ask(apis.heartbeat, { groupId: 'g', memberId, generationId })).errorCode)
  }

  /** A member alone in a stable group. */
  async alone(): Promise<string> {
    const { memberId, generationId } = await this.join()
    await this.sync(memberId, generationId, { [memberId]: 7 })
    return memberId
  }
}

export function joining(about: Partial<Encodable<typeof apis.joinGroup.request>> = {}) {
  return {
    groupId: 'g',
    sessionTimeoutMs: SESSION_MS,
    rebalanceTimeoutMs: 60_000,
    memberId: '',
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Uint8Array.of(1) }],
    ...about,
  }
}
