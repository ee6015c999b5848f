/**
 * The last check of a stage: many clients at once, while each of the stage's faults happens. The seed decides the batches, the
 * limits, the faults' order and victims, and after how many writes each comes. It does not decide the order of the broker's threads.
 */

import { inBoth } from '../../../lab/bilingual.ts'
import { Chooser } from '../../../sim/draws/chooser.ts'
import { KeyedDraws } from '../../../sim/draws/keyed-draws.ts'
import { expectEpochEnds, truncates } from '../checks/elections.ts'
import { expectProducersKnown, newProducerIds } from '../checks/producers.ts'
import { expectCommitted, expectEqualLogs, followersCopy, logOf } from '../checks/replicas.ts'
import type { Check } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import { endOf, type Partition } from '../client/partition.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { explained } from '../mistake.ts'
import { Committer, Consumer, Producer } from './clients.ts'
import { faults } from './faults.ts'
import { Traffic } from './traffic.ts'

const PRODUCERS_PER_PARTITION = 3
const WRITES_PER_PHASE = 3
const PHASES = 5

interface Round {
  readonly traffic: Traffic
  readonly writers: readonly (Producer | Committer)[]
  readonly consumers: readonly Consumer[]
}

export function seededRound(stage: number): Check {
  return {
    title: inBoth(
      'a random test: many clients, mixed sizes, and faults',
      '무작위 테스트: 많은 클라이언트, 다양한 크기, 장애',
    ),
    startsAfresh: true,
    run(cluster, seed) {
      const options = `--stage ${stage} --seed ${seed}`
      const repeat = inBoth(
        `Several clients were at work. To repeat the test, give samsa course broker the options ${options}.`,
        `여러 클라이언트가 동시에 동작하고 있었습니다. 이 테스트를 다시 실행하려면 samsa course broker에 ${options} 옵션을 주세요.`,
      )
      const draws = new KeyedDraws(seed)
      return explained(
        play(
          cluster,
          stage,
          new Chooser((purpose, ordinal, below) => draws.of(purpose, stage, 0).below(below, ordinal)),
        ),
        repeat,
      )
    },
  }
}

async function play(cluster: Cluster, stage: number, choose: Chooser): Promise<void> {
  const round = await setUp(cluster, stage)
  const { traffic, writers } = round
  // A producer's first batch may have any number, so a fault must not let its second overtake it.
  await Promise.all(writers.map((writer, index) => writer.write(choose.within(`first.${index}`))))
  const order = choose.shuffled(
    'faults',
    faults.filter(({ stages }) => stages.includes(stage)),
  )
  for (let phase = 0; phase < PHASES; phase++) {
    const scope = choose.within(phase)
    cluster.patience.beginCheck()
    await underLoad(round, scope, () =>
      traffic.during((flow) => order[phase % order.length]!.inject(cluster, scope, flow)),
    )
    for (const partition of cluster.partitions) await settle(traffic, partition)
  }
  for (const partition of cluster.partitions) {
    const reader = new Consumer(traffic, partition)
    for (let before = -1; before < reader.position; await reader.poll(100_000)) before = reader.position
  }
  traffic.judge()
}

async function setUp(cluster: Cluster, stage: number): Promise<Round> {
  const traffic = new Traffic(cluster, stage)
  const partitions = [
    ...(await cluster.create('orders', [1])),
    ...(await cluster.create('refunds', [stage === 5 ? 2 : 1])),
  ]
  const producers = partitions.flatMap((partition) =>
    Array.from({ length: PRODUCERS_PER_PARTITION }, () => new Producer(traffic, partition)),
  )
  for (const [index, producer] of producers.entries())
    if (stage >= 4 && index % PRODUCERS_PER_PARTITION > 0) [producer.id] = await newProducerIds(cluster, [1])
  const committers = stage === 4 ? partitions.map((partition) => new Committer(traffic, partition)) : []
  const consumers = partitions.flatMap((partition) => [
    new Consumer(traffic, partition),
    new Consumer(traffic, partition),
  ])
  return { traffic, writers: [...producers, ...committers], consumers }
}

async function underLoad(
  { traffic, writers, consumers }: Round,
  choose: Chooser,
  fault: () => Promise<void>,
): Promise<void> {
  const { patience } = traffic.cluster
  let writes = 0
  let isOver = false
  const writing = writers.map(async (writer, index) => {
    for (let turn = 0; turn < WRITES_PER_PHASE; turn++) {
      await writer.write(choose.within(`write.${index}.${turn}`))
      writes++
      patience.notify()
    }
  })
  const reading = consumers.map(async (consumer, index) => {
    for (let turn = 0; !isOver; turn++)
      await consumer.poll(100 * choose.upTo(`limit.${index}.${turn}`, 2000), index % 2 === 1)
  })
  for (const task of [...writing, ...reading]) void patience.beside(task)
  const moment = choose.between('moment', 1, writers.length)
  await patience.until(() => writes >= moment, Infinity)
  await fault()
  await Promise.all(writing)
  isOver = true
  await Promise.all(reading)
}

/** Waits until all brokers have the whole log, and checks what the leader knows of it. */
async function settle({ cluster, stage }: Traffic, partition: Partition): Promise<void> {
  if (stage < 5) partition.end = endOf(await audit(partition, cluster.client()))
  else {
    await cluster.changeIsr(partition, cluster.ids)
    await expectEqualLogs(cluster, partition, stage === 6 ? truncates : followersCopy)
    partition.end = endOf(await logOf(cluster, partition, partition.leader))
  }
  await expectCommitted(
    cluster,
    partition,
    partition.end,
    inBoth(
      'Every broker has the whole log, so consumers see all of it.',
      '모든 브로커가 로그 전체를 갖고 있으므로 컨슈머에게 전부 보여야 합니다.',
    ),
  )
  if (stage >= 4) await expectProducersKnown(cluster, partition)
  if (stage === 6) await expectEpochEnds(cluster, partition)
}
