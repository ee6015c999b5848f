/** The promises of stage 4 that later stages check again in a cluster. */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { apis } from '../../../protocol/apis.ts'
import { errorCode } from '../../../protocol/errors.ts'
import type { Batch } from '../client/batch.ts'
import type { Connection } from '../client/connection.ts'
import type { Partition } from '../client/partition.ts'
import type { Produced } from '../client/requests.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, lines, Mistake } from '../mistake.ts'

export async function expectCoordinator(cluster: Cluster, id: number): Promise<void> {
  const reply = await cluster.client(id).send(apis.findCoordinator, 0, { key: 'shop' }).reply()
  const { host, port } = cluster.brokersFor(id)[0]!
  const why = inBoth(
    'The coordinator is broker 1, at its address in the controller’s line.',
    '코디네이터는 브로커 1이며, 주소는 컨트롤러가 보낸 줄의 것입니다.',
  )
  expectFields(reply, { errorCode: errorCode.NONE, nodeId: 1, host, port }, why)
}

/** Asks each of the brokers for an id, which must be new in the cluster. */
export async function newProducerIds(cluster: Cluster, brokers: readonly number[]): Promise<readonly number[]> {
  const ids: number[] = []
  for (const broker of brokers) {
    const reply = await cluster
      .client(broker)
      .send(apis.initProducerId, 0, { transactionalId: null, transactionTimeoutMs: 60_000 })
      .reply()
    const { producerId, exchange } = reply
    const valid = inBoth(
      'A new producer gets an id of at least 0, and the epoch 0.',
      '새 프로듀서는 0 이상의 ID와 에포크 0을 받습니다.',
    )
    expectFields(reply, { errorCode: errorCode.NONE, producerEpoch: 0 }, valid)
    if (producerId < 0) throw new Mistake(valid, [exchange], 'producerId')
    const earlier = cluster.producerIds.get(producerId)
    const twice = inBoth(
      `The producer id ${producerId} was returned twice. The batches of one producer would be dropped as retries of the other’s. An id must be new across restarts and brokers.`,
      `같은 프로듀서 ID(${producerId})를 두 번 반환했습니다. 한 프로듀서의 배치가 다른 프로듀서의 재시도로 여겨져 버려집니다. ID는 재시작한 뒤에도, 브로커가 달라도 새것이어야 합니다.`,
    )
    if (earlier !== undefined) throw new Mistake(twice, [earlier, exchange], 'producerId')
    cluster.producerIds.set(producerId, exchange)
    ids.push(producerId)
  }
  return ids
}

/** Sends an acknowledged batch again. */
export async function expectRetry(
  partition: Partition,
  connection: Connection,
  batch: Batch,
  why?: Bilingual,
): Promise<void> {
  const { baseOffset } = partition.fates.get(batch) as Produced
  const rule = inBoth(
    `${batch.name} is a retry of one of its producer’s last five batches. It gets the offset of the first copy, and is not stored again.`,
    `${batch.name} 배치는 이 프로듀서의 최근 배치 다섯 개 중 하나의 재시도입니다. 다시 저장하지 않고 처음 저장한 오프셋으로 응답해야 합니다.`,
  )
  expectFields(
    await partition.send(connection, batch).reply(),
    { errorCode: errorCode.NONE, baseOffset },
    lines(rule, why),
  )
}
