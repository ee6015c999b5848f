/**
 * Stage 3: a log that survives a kill and a torn tail. A tear only appends, as a write in progress would have, so that it
 * contradicts no index or checkpoint that a broker may keep.
 */

import { type Bilingual, inBoth } from '../../../lab/bilingual.ts'
import { errorCode } from '../../../protocol/errors.ts'
import { asWritten, expectFiles, logBytes, tear } from '../checks/log-files.ts'
import type { Stage } from '../checks/stage.ts'
import { audit } from '../client/audit.ts'
import { damaged } from '../client/batch.ts'
import { endOf, type Partition } from '../client/partition.ts'
import type { Cluster } from '../cluster/cluster.ts'
import { expectFields, Mistake } from '../mistake.ts'

export const disk: Stage = {
  number: 3,
  handout: '3-disk',
  title: inBoth('A log on disk', '디스크의 로그'),
  brokers: 1,
  checks: [
    { title: inBoth('a kill in the middle of writing', '쓰는 도중의 강제 종료'), run: killed },
    {
      title: inBoth('a batch is in the file before it is acknowledged', 'ack보다 먼저 파일에 들어가는 배치'),
      run: writtenFirst,
    },
    {
      title: inBoth(
        'seven kinds of torn writes, and a second restart',
        '일부만 기록된 쓰기 일곱 가지와 두 번째 재시작',
      ),
      run: torn,
    },
  ],
}

async function killed(cluster: Cluster): Promise<void> {
  const [orders, other, empty] = await cluster.create('orders', [1, 1, 1])
  for (const count of [2, 1, 3]) await orders.write(cluster.client(), orders.batch({ count }))
  await other.write(cluster.client(), other.batch({ keyBytes: 100_000 }))
  const inFlight = Array.from({ length: 6 }, () => orders.send(cluster.client(), orders.batch()))
  const inOrder = inBoth(
    'Batches are stored in the order in which they were sent.',
    '배치는 보낸 순서대로 저장해야 합니다.',
  )
  for (const pending of inFlight.slice(0, 2))
    expectFields(await pending.reply(), { errorCode: errorCode.NONE, baseOffset: orders.end++ }, inOrder)
  await cluster.restart()
  const why = inBoth(
    'Hand a batch to the operating system before you acknowledge it, and read the files when you start.',
    'ack를 보내기 전에 배치를 운영체제에 넘기고, 시작할 때 파일을 읽어야 합니다.',
  )
  const continues = inBoth(
    'After a restart, the end offset follows the last record in the file.',
    '재시작한 뒤의 끝 오프셋은 파일의 마지막 레코드 다음입니다.',
  )
  for (const partition of [orders, other, empty]) {
    partition.end = endOf(await audit(partition, cluster.client(), { why }))
    await partition.expectEnd(cluster.client(), partition.end, continues)
    await partition.write(cluster.client(), partition.batch({ count: 2 }), { why: continues })
    await audit(partition, cluster.client())
  }
}

/** A kill takes milliseconds, in which a broker could make up for an early acknowledgement. A look at the file is faster. */
async function writtenFirst(cluster: Cluster): Promise<void> {
  const [refunds] = await cluster.create('refunds', [1])
  let wanted = 0
  for (let count = 0; count < 10; count++) {
    const { name, bytes } = await refunds.write(cluster.client())
    wanted += bytes.length
    const found = logBytes(cluster, refunds)
    if (found >= wanted) continue
    throw new Mistake(
      inBoth(
        `${name} was acknowledged when the .log files had only ${found} of ${wanted} bytes. A kill at that moment would lose it.`,
        `.log 파일에 ${wanted}바이트 중 ${found}바이트만 있을 때 ${name} 배치에 ack를 보냈습니다. 그 순간 강제 종료되면 이 배치는 사라집니다.`,
      ),
    )
  }
}

interface Tear {
  readonly what: Bilingual
  bytes(partition: Partition): Uint8Array
}

const next = (partition: Partition, distance = 0): Uint8Array =>
  asWritten(partition, partition.batch({ keyBytes: 300 }), distance)

const tears: readonly Tear[] = [
  {
    what: inBoth('a batch without its last 9 bytes', '마지막 9바이트가 없는 배치'),
    bytes: (partition) => next(partition).subarray(0, -9),
  },
  {
    what: inBoth('the first 10 bytes of a batch', '배치의 처음 10바이트'),
    bytes: (partition) => next(partition).subarray(0, 10),
  },
  {
    what: inBoth('a batch with a wrong checksum', '체크섬이 틀린 배치'),
    bytes: (partition) => damaged(next(partition)),
  },
  { what: inBoth('4096 zeros', '0으로 채운 4096바이트'), bytes: () => new Uint8Array(4096) },
  {
    what: inBoth('garbage that reads as a negative length', '길이가 음수로 읽히는 쓰레기 값'),
    bytes: () => new Uint8Array(100).fill(0xff),
  },
  {
    what: inBoth('garbage that reads as a huge length', '길이가 아주 크게 읽히는 쓰레기 값'),
    bytes: () => new Uint8Array(100).fill(0x7f),
  },
  {
    what: inBoth('a damaged batch, and an intact one after it', '손상된 배치와 그 뒤의 온전한 배치'),
    bytes: (partition) => Buffer.concat([damaged(next(partition)), next(partition, 1)]),
  },
]

async function torn(cluster: Cluster): Promise<void> {
  const partitions = await cluster.create(
    'payments',
    tears.map(() => 1),
  )
  const logs = []
  for (const partition of partitions) {
    for (const count of [1, 2]) await partition.write(cluster.client(), partition.batch({ count }))
    logs.push(await audit(partition, cluster.client()))
  }
  cluster.story.length = 0
  await cluster.kill(1)
  for (const [index, partition] of partitions.entries()) {
    expectFiles(cluster, partition, logs[index]!)
    tear(cluster, partition, tears[index]!.bytes(partition), tears[index]!.what)
  }
  await cluster.start(1)
  for (const [index, partition] of partitions.entries()) {
    const { what } = tears[index]!
    const why = inBoth(
      `The file of ${partition.name} ended with ${what.en}. The log is the intact batches before that.`,
      `${partition.name}의 파일 끝에 있던 것: ${what.ko}. 그 앞의 온전한 배치까지만 로그입니다.`,
    )
    await partition.expectEnd(cluster.client(), partition.end, why)
    await audit(partition, cluster.client(), { why })
  }
  for (const partition of partitions) await partition.write(cluster.client())
  await cluster.restart()
  const why = inBoth(
    'That batch was written after the recovery. Remove a torn tail from the file, or the next recovery stops at it again.',
    '이 배치는 복구한 뒤에 쓴 것입니다. 일부만 기록된 끝부분을 파일에서 지우지 않으면 다음 복구도 그 자리에서 멈춥니다.',
  )
  const recovered = []
  for (const partition of partitions) recovered.push(await audit(partition, cluster.client(), { why }))
  await cluster.kill(1)
  for (const [index, partition] of partitions.entries()) expectFiles(cluster, partition, recovered[index]!)
}
