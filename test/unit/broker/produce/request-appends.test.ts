/** A Produce request whose batch is validated in several slices. */

import { expect, it } from 'vitest'
import { handleProduce } from '../../../../src/broker/handlers/00-produce.ts'
import type { RequestContext } from '../../../../src/broker/handlers/request-context.ts'
import type { Services } from '../../../../src/broker/handlers/services.ts'
import { batchOf } from '../../../../src/properties/fixtures/log-fixture.ts'
import { partitionRecord, topicIdOf } from '../../../../src/properties/fixtures/metadata-records.ts'
import { errorCode } from '../../../../src/protocol/errors.ts'
import type { ProduceResponseInput } from '../../../../src/protocol/messages/00-produce.ts'
import { compressBatch } from '../../../../src/protocol/record-batch-compression.ts'
import { simCodecs } from '../../../../src/sim/devices/sim-codecs.ts'
import { simWorkspace } from '../../../../src/sim/devices/sim-workspace.ts'
import { Lanes } from '../../../../src/world/lanes.ts'
import { PartitionFixture } from '../handlers/partition-fixture.ts'

const compressed = compressBatch(batchOf(), simCodecs, 'lz4')

/** Sends the batches to the partitions 0, 1 and so on. */
async function begin(batches = [compressed], topicSettings = {}) {
  const broker = await PartitionFixture.start(topicSettings)
  for (let index = 1; index < batches.length; index++) broker.commit(partitionRecord(topicIdOf(1), index))
  await broker.pass()
  const { machine, image, partitions, settings } = broker
  const { clock, random } = machine.world
  const sizes = { stepsPerSlice: 1 }
  const lanes = new Lanes({ clock, sizes, openWorkspace: () => simWorkspace(clock, random, sizes) })
  const services = { world: { ...machine.world, lanes }, image, partitions, settings, observer: { watching: false } }
  const calls: string[] = []
  const responses: ProduceResponseInput['responses'][number]['partitionResponses'][number][] = []
  const note = (what: string) => calls.push(`${what} at ${broker.orders.log.endOffset}`)
  const connection = { close: (): void => undefined }
  const context = {
    apiVersion: 9,
    access: { allows: () => true },
    pipeline: { pausePipeline: () => note('paused'), resumePipeline: () => note('resumed') },
    whenGone: (close: () => void) => Object.assign(connection, { close }),
  }
  const partitionData = batches.map((records, index) => ({ index, records }))
  const request = { transactionalId: null, acks: 1, timeoutMs: 1000, topicData: [{ name: 'orders', partitionData }] }
  handleProduce.handle(
    services as unknown as Services,
    context as unknown as RequestContext,
    request as never,
    (response) => {
      responses.push(...(response as ProduceResponseInput).responses[0]!.partitionResponses)
      note(`error ${responses.map((each) => each.errorCode)}`)
    },
  )
  return { broker, calls, responses, connection }
}

it('holds back the later requests of its connection until it has appended', async () => {
  const { broker, calls } = await begin([compressed, batchOf(), compressed.slice()])
  expect(calls).toEqual(['paused at 0'])
  await broker.pass()
  expect(calls).toEqual(['paused at 0', 'error 0,0,0 at 1', 'resumed at 1'])
})

it('is refused if the broker loses the leadership meanwhile', async () => {
  const { broker, calls } = await begin()
  broker.elect(-1)
  await broker.pass()
  expect(calls).toContain(`error ${errorCode.NOT_LEADER_OR_FOLLOWER} at 0`)
})

it('is judged by the settings that the topic has at the end', async () => {
  const { broker, calls } = await begin()
  broker.configure({ 'cleanup.policy': 'compact' })
  await broker.pass()
  expect(calls).toContain(`error ${errorCode.INVALID_RECORD} at 0`)
})

it('appends nothing after its connection has closed', async () => {
  const { broker, calls, connection } = await begin()
  connection.close()
  await broker.pass()
  expect([calls, broker.orders.log.endOffset]).toEqual([['paused at 0'], 0])
})

it('lists 10 000 invalid records in all, and then one for each batch', async () => {
  const keyless = compressBatch(batchOf({ values: Array(6000).fill('') }), simCodecs, 'lz4')
  const { broker, responses } = await begin([keyless, keyless, keyless], { 'cleanup.policy': 'compact' })
  await broker.pass(200)
  expect(responses.map(({ recordErrors }) => recordErrors?.length)).toEqual([6000, 4000, 1])
})
