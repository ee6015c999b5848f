import { expect, test } from 'vitest'
import { TopicMatching } from '../../../../src/broker/groups/topic-matching.ts'
import { MetadataImage } from '../../../../src/broker/metadata/image.ts'
import { Observer } from '../../../../src/broker/observe/observer.ts'
import { SimulatedMachine } from '../../../../src/properties/fixtures/simulated-machine.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import { sleep } from '../../../../src/world/sleep.ts'

test('patterns are matched again until the result has been written', async () => {
  const machine = new SimulatedMachine()
  const { world } = machine
  const group = {
    id: 'billing',
    epoch: 1,
    members: new Map(),
    patterns: new Map([['a.*', 1]]),
    matches: new Map([['a.*', ['a']]]),
  }
  let writes = 0
  const matching = new TopicMatching({
    world,
    observer: new Observer(world.trace),
    settings: { value: (name: string) => (name === 'authorizer.class.name' ? '' : 0) } as never,
    image: new MetadataImage(),
    groupOf: () => group as never,
    write: (_group, _change, done) => done(++writes === 1 ? errorCode.COORDINATOR_NOT_AVAILABLE : errorCode.NONE),
  })
  for (let heartbeats = 0; heartbeats < 4; heartbeats++) {
    matching.heard(group as never)
    await machine.run(sleep(world, 100))
  }
  expect(writes).toBe(2)
})
