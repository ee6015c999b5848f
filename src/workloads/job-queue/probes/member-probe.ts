/** Sends the heartbeats of several members, describes and resets their group, and treats it as a group of another type. */

import { apis } from '../../../protocol/apis.ts'
import { MEMBER_EPOCH } from '../../../protocol/constants.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { sleep } from '../../../world/sleep.ts'
import { Probe } from './probe.ts'

const members = ['a', 'b', 'c', 'd', '00000000-0000-0000-0000-00000000000e']

const HEARTBEAT_MS = 100

export class MemberProbe extends Probe {
  /** The epochs that each member has had since it joined. */
  readonly #epochs = new Map<string, number[]>()
  #isConfigured = false

  protected async step(): Promise<unknown> {
    const { dice, groupId } = this
    if (!this.#isConfigured) {
      this.#isConfigured = true
      return this.session.client.setGroupConfigs(groupId, {
        'share.heartbeat.interval.ms': `${HEARTBEAT_MS}`,
        ...(dice.oneIn(4) && { 'share.assignment.interval.ms': '30' }),
      })
    }
    if (dice.oneIn(12)) return this.#reset()
    if (dice.oneIn(12)) return this.#misuse()
    if (dice.oneIn(14)) return this.#loseState()
    if (dice.oneIn(20)) return sleep(this.session.world, dice.pick([20, 400]))
    if (!dice.oneIn(8)) return this.#heartbeat(dice.pick(members))
    if (dice.oneIn(3)) return this.describeOffsets()
    return this.ask(apis.shareGroupDescribe, {
      groupIds: [dice.mostly(groupId, ['', 'missing'], 8)],
      includeAuthorizedOperations: dice.oneIn(2),
    })
  }

  async #heartbeat(member: string, as = ''): Promise<void> {
    const { dice } = this
    const { join, leave } = MEMBER_EPOCH
    const [current = join, previous = 1, earlier = 1] = this.#epochs.get(member) ?? []
    const memberEpoch = dice.mostly(current, [previous, previous, earlier, current + 1, join, leave, leave, -2], 5)
    const names = this.session.topics.map(({ name }) => name)
    const topics = dice.mostly(
      names,
      [[dice.pick(names)], [dice.pick(names)], ['missing'], ['missing', ...names], []],
      3,
    )
    const body = {
      groupId: dice.mostly(this.groupId, [' '], 50),
      memberId: dice.mostly(member, ['', ' ', 'x'.repeat(37)], 30),
      memberEpoch,
      rackId: dice.mostly<string | null>(null, ['east', 'east', 'west', 'west', ' '], 5),
      subscribedTopicNames: (memberEpoch === join) !== dice.oneIn(7) ? topics : null,
    }
    const response = await this.ask(apis.shareGroupHeartbeat, body, { as })
    const isGone =
      response?.errorCode === errorCode.UNKNOWN_MEMBER_ID || response?.errorCode === errorCode.GROUP_ID_NOT_FOUND
    if (isGone || response?.memberEpoch === leave) this.#epochs.delete(member)
    else if (response?.errorCode === errorCode.NONE && response.memberEpoch !== current)
      this.#epochs.set(member, [response.memberEpoch, current, previous])
  }

  /** Mostly the members leave first. One may come back during the reset. */
  async #reset(): Promise<unknown> {
    const { dice, groupId } = this
    for (const memberId of dice.oneIn(4) ? [] : [...this.#epochs.keys()]) {
      await this.ask(apis.shareGroupHeartbeat, { groupId, memberId, memberEpoch: MEMBER_EPOCH.leave })
      this.#epochs.delete(memberId)
    }
    const reset = dice.oneIn(3) ? this.alterOffsets([dice.pick(this.partitions)], [0, 2, -1, -2]) : this.deleteOffsets()
    return Promise.all([reset, dice.oneIn(2) && this.#heartbeat(dice.pick(members), 'early')])
  }

  /** The heartbeats that follow must create the state again. */
  async #loseState(): Promise<void> {
    const { dice, groupId } = this
    const about = dice.pick(this.partitions)
    const topics = [{ topicId: about.topicId, partitions: [{ partition: about.index }] }]
    const body = {
      groupId,
      memberId: members[0]!,
      memberEpoch: MEMBER_EPOCH.join,
      subscribedTopicNames: [about.topicName],
    }
    await this.ask(apis.shareGroupHeartbeat, body)
    this.#epochs.set(body.memberId, [])
    await this.ask(apis.deleteShareGroupState, { groupId, topics }, { about })
    for (let heartbeats = 0; heartbeats < 3; heartbeats++) {
      await sleep(this.session.world, heartbeats === 0 ? 0 : 2 * HEARTBEAT_MS + 50)
      await this.ask(apis.shareGroupHeartbeat, body)
    }
  }

  /** None of these requests creates a group. */
  #misuse(): Promise<unknown> {
    const { dice, groupId } = this
    const { topicName: name, topicId, index: partitionIndex } = dice.pick(this.partitions)
    const memberId = dice.pick(members)
    const committed = [{ name, topicId, partitions: [{ partitionIndex, committedOffset: 0, committedMetadata: null }] }]
    return dice.pick<() => Promise<unknown>>([
      () => this.ask(apis.listGroups, { statesFilter: [], typesFilter: [] }),
      () => this.ask(apis.describeGroups, { groups: [groupId], includeAuthorizedOperations: false }),
      () => this.ask(apis.offsetDelete, { groupId, topics: [{ name, partitions: [{ partitionIndex }] }] }),
      () => this.ask(apis.offsetCommit, { groupId, memberId, generationIdOrMemberEpoch: 1, topics: committed }),
      () => this.ask(apis.consumerGroupHeartbeat, { groupId, memberId, memberEpoch: 1 }),
      () => this.ask(apis.alterShareGroupOffsets, { groupId: '', topics: [] }),
      () => this.ask(apis.deleteShareGroupOffsets, { groupId: '', topics: [] }),
    ])()
  }
}
