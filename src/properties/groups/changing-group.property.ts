/**
 * A group never gives a partition to two members while it changes its protocol, and finally assigns them all.
 *
 * A whole broker and three real members, which are replaced one by one with members of either protocol.
 */

import * as fc from 'fast-check'
import { counted } from '../../render/figures.ts'
import { GroupOnCluster, type Member } from '../fixtures/group-on-cluster.ts'
import { itemAt } from '../harness/present.ts'
import { ensure, ensureSameItems } from '../harness/property.ts'
import { stateful } from '../harness/stateful.ts'
import { listed, settingsInWords } from '../harness/words.ts'
import type { Protocol } from './group-scene.ts'

const SETTINGS = {
  'group.initial.rebalance.delay.ms': '0',
  'group.consumer.min.heartbeat.interval.ms': '100',
  'group.consumer.heartbeat.interval.ms': '200',
  'group.consumer.min.session.timeout.ms': '1000',
  'group.consumer.session.timeout.ms': '6000',
}
const PARTITIONS = [0, 1, 2, 3]

interface System {
  readonly cluster: GroupOnCluster['cluster']
  readonly members: Member[]
  join(place: number, protocol: Protocol): Member
}

export const property = stateful({
  name: 'changing-group',
  statement:
    'A group never gives a partition to two members while it changes its protocol, and finally assigns them all.',
  parts: ['broker/groups/mixed', 'client/group'],
  guarantees: ['rebalance'],
  states: [],
  cases: 1,
  stepsMax: 14,
  setup: fc.record({ assignor: fc.constantFrom('range', 'cooperative-sticky'), areStatic: fc.boolean() }),
  describe: ({ assignor, areStatic }) => [
    `One broker, and a group of three ${areStatic ? 'static ' : ''}classic members (0, 1 and 2) with the assignor ${assignor}, which read ${PARTITIONS.length} partitions.`,
    `Broker settings: ${settingsInWords(SETTINGS)}`,
  ],
  async start({ assignor, areStatic }, { rules }): Promise<System> {
    const group = await GroupOnCluster.start(SETTINGS, {}, rules)
    const classic = { heartbeatIntervalMs: 200, sessionTimeoutMs: 6000, assignors: [assignor] }
    const join: System['join'] = (place, protocol) =>
      group.join({
        ...(protocol === 'classic' ? classic : { protocol }),
        ...(areStatic && { groupInstanceId: `member-${place}` }),
      })
    const system = { cluster: group.cluster, members: [0, 1, 2].map((place) => join(place, 'classic')), join }
    await poll(system, 5)
    return system
  },
  commands: {
    replace: {
      weight: 10,
      async run({ cluster, members, join }, step) {
        const place = step.integer(0, 2)
        const protocol = step.pick(['classic', 'consumer'])
        const crashes = step.oneIn(2)
        step.say(
          `member ${place} ${crashes ? 'crashes' : 'leaves'}, and a member with group.protocol=${protocol} takes its place`,
        )
        if (crashes) itemAt(members, place).consumer.close()
        else await cluster.run(itemAt(members, place).consumer.leave())
        members[place] = join(place, protocol)
      },
    },
    poll: {
      weight: 10,
      run(system, step) {
        const times = step.integer(1, 6)
        step.say(`the members poll ${counted(times, 'time')}`)
        return poll(system, times)
      },
    },
    restart: {
      weight: 1,
      run({ cluster }, step) {
        step.say('the broker is killed, and starts again')
        cluster.end(1, 'kill')
        return cluster.restart(1)
      },
    },
  },
  ending: 'the members poll until they own all partitions',
  async finish(system) {
    for (let left = 200; left > 0 && ownedIn(system).length < PARTITIONS.length; left--) {
      await poll(system, 1)
      // A poll fails at once until the session of a crashed member with the same instance id has expired.
      await system.cluster.pass(100)
    }
    ensureSameItems('the assigned partitions', ownedIn(system), PARTITIONS)
  },
})

async function poll(system: System, times: number): Promise<void> {
  for (let left = times; left > 0; left--) {
    await system.cluster.run(Promise.all(system.members.map((member) => member.poll(100))))
    const owned = ownedIn(system)
    ensure(new Set(owned).size === owned.length, () =>
      system.members.map(({ partitions }, place) => `member ${place} owns ${listed(partitions, 'nothing')}`).join('; '),
    )
  }
}

function ownedIn({ members }: System): number[] {
  return members.flatMap(({ partitions }) => partitions)
}
