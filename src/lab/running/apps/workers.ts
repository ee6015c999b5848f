/** The same application in a consumer group and in a share group. It takes one order at a time, and fails on a poison record. */

import { Client } from '../../../client/client.ts'
import type { ConsumedRecord } from '../../../client/fetched-records.ts'
import type { ShareRecord } from '../../../client/share/acquired-records.ts'
import type { ShareConsumer } from '../../../client/share/share-consumer.ts'
import { sleep } from '../../../world/sleep.ts'
import type { World } from '../../../world/world.ts'
import { inBoth } from '../../bilingual.ts'
import type { AppNews } from '../../recording/app-news.ts'
import { valueText } from '../../recording/batch-content.ts'
import { POISON_KEY, type SceneApp } from '../../scenes/app.ts'
import { partitionName, TOPIC } from '../../scenes/scene.ts'
import { ConsumerProgram, POLL_MS, RETRY_MS } from '../consumer-program.ts'
import { clientOptionsOf, type Surroundings } from '../surroundings.ts'
import type { App } from './app.ts'

type News = Pick<AppNews, 'says' | 'why'>

const isPoison = ({ key }: ConsumedRecord): boolean => key !== null && valueText(key) === POISON_KEY

export function worker({ name: client, settings, work }: SceneApp, around: Surroundings): App {
  const { ms, givesUp } = work!
  let reported: number | undefined
  return new ConsumerProgram({ name: client, settings, workMs: 0, commits: 'after' }, around, async (world, record) => {
    await sleep(world, ms)
    if (!isPoison(record)) return undefined
    if (record.offset !== reported) around.note({ kind: 'app', client, tone: 'bad', ...(givesUp ? skipped : retried) })
    reported = record.offset
    return givesUp ? undefined : 'retry'
  })
}

export function shareWorker({ name: client, group, work }: SceneApp, around: Surroundings): App {
  const { ms, givesUp } = work!
  let busyWith: string | undefined

  function finish(isWhole: boolean): void {
    if (busyWith !== undefined) around.note({ kind: 'processed', client, isWhole }, busyWith)
    busyWith = undefined
  }

  async function handle(world: World, consumer: ShareConsumer, record: ShareRecord): Promise<void> {
    busyWith = partitionName(record.partition)
    around.note({ kind: 'processing', client, baseOffset: record.offset, endOffset: record.offset + 1 }, busyWith)
    await sleep(world, ms)
    finish(true)
    const outcome = await consumer.acknowledge(record, isPoison(record) ? (givesUp ? 'reject' : 'release') : 'accept')
    if (outcome.kind === 'failed') around.note({ kind: 'app', client, tone: 'bad', ...refused(outcome.error) })
    else if (isPoison(record))
      around.note({ kind: 'app', client, tone: 'bad', ...(givesUp ? rejected : released(record)) })
  }

  return {
    main: async ({ world, serve }) => {
      const options = { groupId: group!, topics: [TOPIC], maxPollRecords: 1, acquireMode: 'record_limit' } as const
      const consumer = new Client(world, clientOptionsOf(client, around)).shareConsumer(options)
      let isStopping = false
      const poll = async (): Promise<void> => {
        while (!isStopping) {
          const polled = await consumer.poll(POLL_MS)
          if (polled.kind === 'failed') await sleep(world, RETRY_MS)
          else for (const record of polled.records) await handle(world, consumer, record)
        }
      }
      const polling = poll().catch(around.fail)
      await serve()
      isStopping = true
      await polling
      await consumer.leave()
    },
    onEnded: () => finish(false),
  }
}

const retried: News = {
  says: inBoth('keeps retrying X', 'X를 계속 재시도합니다'),
  why: inBoth(
    'A commit covers all earlier offsets, so the orders behind X must wait.',
    '커밋은 그 앞의 모든 오프셋에 적용되므로 X 뒤의 주문은 기다려야 합니다.',
  ),
}

const skipped: News = {
  says: inBoth('skips X', 'X를 건너뛰었습니다'),
  why: inBoth('It commits the next offset, as if it had succeeded.', '성공한 것처럼 다음 오프셋을 커밋합니다.'),
}

const rejected: News = {
  says: inBoth('rejects X', 'X를 거부했습니다'),
  why: inBoth(
    'A rejected record stays in the log, but this group does not get it again.',
    '거부한 레코드는 로그에 남지만 이 그룹에는 다시 전달되지 않습니다.',
  ),
}

const released = ({ deliveryCount }: ShareRecord): News => ({
  says: inBoth(`releases X, delivery ${deliveryCount}`, `X를 반납했습니다(${deliveryCount}회)`),
  why: inBoth(
    'Any member can get a released record, until it reaches the delivery limit (KIP-932).',
    '반납한 레코드는 전달 한도에 이를 때까지 어느 멤버에게든 다시 전달됩니다(KIP-932).',
  ),
})

const refused = (error: string): News => ({
  says: inBoth('cannot acknowledge', '결과를 알리지 못했습니다'),
  why: inBoth(
    `${error}: a member loses its record when its lock expires or its connection breaks.`,
    `${error}: 잠금이 만료되거나 연결이 끊기면 멤버는 레코드를 잃습니다.`,
  ),
})
