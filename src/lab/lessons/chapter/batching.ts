/**
 * How batch size, linger and compression affect requests, bytes and latency. Virtual time has no CPU cost, so MB/s is
 * not shown.
 */

import { COMPRESSIONS } from '../../../protocol/record-batch.ts'
import { inBoth } from '../../bilingual.ts'
import { producerCost, WINDOW_US } from '../../metrics/measures.ts'
import { metrics } from '../../metrics/table.ts'
import type { RecordedScene } from '../../recording/recorded-scene.ts'
import { oneBroker } from '../../scenes/clusters.ts'
import type { Knob } from '../../scenes/scene.ts'
import type { Act } from '../../script/act.ts'
import { changesIn } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const END_MS = 15_000
/** None of these divides the question's linger, so no record arrives just as its batch is sent. */
const INTERVALS_MS = [21, 22, 23, 24, 26, 27, 28, 30]
const intervalMsOf = (seed: number): number => INTERVALS_MS[seed % INTERVALS_MS.length]!

const knobs: readonly Knob[] = [
  { target: 'shop', name: 'linger.ms', values: ['0', '5', '50', '100', '200', '500', '1000'] },
  { target: 'shop', name: 'batch.size', values: ['256', '512', '1024', '4096', '16384'] },
  { target: 'shop', name: 'compression.type', values: COMPRESSIONS },
]
const settings = knobs.map(({ name }) => name)

const stalled = missed(
  'The records must keep flowing to the end of the run.',
  '실행이 끝날 때까지 레코드가 계속 전달되어야 합니다.',
)

/** The cost at the end of the run; undefined if fewer than half of the records get through. */
function finalCost(run: RecordedScene) {
  const cost = producerCost(run, run.endUs)
  return cost.records * 2 < WINDOW_US / 1000 / intervalMsOf(run.scene.seed) ? undefined : cost
}

const perBatch: Prediction = {
  kind: 'prediction',
  id: 'per-batch',
  ask: async (run) => {
    const acts: readonly Act[] = [{ kind: 'set', who: 'shop', name: 'linger.ms', value: '500', atMs: 5000 }]
    const lingering = await run(acts)
    const everyMs = intervalMsOf(lingering.scene.seed)
    const { batch, atUs } = changesIn(lingering, 'appended').find((change) => change.atUs > 8_500_000)!
    const answer = batch.endOffset - batch.baseOffset
    return {
      text: inBoth(
        `The shop sends a record of 100 bytes every ${everyMs} ms. How many records does a batch hold with linger.ms=500?`,
        `shop은 ${everyMs} ms마다 100바이트짜리 레코드를 보냅니다. linger.ms=500이면 한 배치에 레코드가 몇 개 담길까요?`,
      ),
      answer,
      why: inBoth(
        'The first record opens the batch, and all that follow within 500 ms join it.',
        '첫 레코드가 들어오면 배치가 만들어지고, 그 뒤 500 ms 안에 오는 레코드가 모두 같은 배치에 담깁니다.',
      ),
      mistakes: [
        mistake(answer - 1, 'Count the record that opens the batch too.', '배치의 첫 레코드도 세어야 합니다.'),
        mistake(
          1,
          'linger.ms delays the batch, not each record: later records join it.',
          'linger.ms는 레코드가 아니라 배치를 기다리게 하며, 뒤에 오는 레코드도 그 배치에 담깁니다.',
        ),
        mistake(
          163,
          'That would fill batch.size, but linger.ms ends first.',
          'batch.size를 채우는 개수지만, linger.ms가 먼저 끝납니다.',
        ),
      ],
      acts,
      shownAtUs: atUs,
    }
  },
}

const fewRequests: Challenge = {
  kind: 'challenge',
  id: 'few-requests',
  goal: inBoth(
    'End the run with at most 10 requests per second and at most 100 ms of wait per record.',
    '실행이 끝날 때 초당 요청은 10개 이하, 레코드당 대기 시간은 100 ms 이하가 되게 하세요.',
  ),
  settings,
  judge: (run) => {
    const cost = finalCost(run)
    if (cost === undefined) return stalled
    const { requestsPerSecond: rate, waitMs } = cost
    if (rate > 10) {
      return missed(
        `Still ${rate} requests per second. A batch leaves when linger.ms ends or batch.size is full, whichever is first.`,
        `아직 초당 요청이 ${rate}개입니다. 배치는 linger.ms가 끝나거나 batch.size가 차면 바로 전송됩니다.`,
      )
    }
    return waitMs > 100
      ? missed(
          `Records wait ${waitMs} ms: about half of linger.ms plus the round trip.`,
          `레코드가 ${waitMs} ms 기다립니다. linger.ms의 절반쯤에 왕복 시간을 더한 값입니다.`,
        )
      : solved(
          'A short wait lets several records share the cost of one request.',
          '조금만 기다려도 요청 하나에 여러 레코드를 보낼 수 있습니다.',
        )
  },
}

const fewBytes: Challenge = {
  kind: 'challenge',
  id: 'few-bytes',
  goal: inBoth(
    'End the run with at most 40 bytes on the wire per record.',
    '실행이 끝날 때 레코드당 전송량이 40바이트 이하가 되게 하세요.',
  ),
  settings,
  judge: (run) => {
    const bytes = finalCost(run)?.bytesPerRecord
    if (bytes === undefined) return stalled
    if (bytes <= 40) {
      return solved(
        'A codec compresses the whole batch, so what repeats between records is sent once.',
        '코덱은 배치 전체를 압축하므로 레코드 사이에 반복되는 내용은 한 번만 전송됩니다.',
      )
    }
    return changesIn(run, 'appended').at(-1)?.batch.content?.header.compression === 'none'
      ? missed(
          `${bytes} bytes. Batching shares the headers, but only compression shrinks the records.`,
          `${bytes}바이트입니다. 배치는 헤더를 공유할 뿐, 레코드를 줄이는 것은 압축입니다.`,
        )
      : missed(
          `${bytes} bytes. A codec finds little to save in a small batch.`,
          `${bytes}바이트입니다. 작은 배치에서는 압축 효과가 거의 없습니다.`,
        )
  },
}

export const batching: Lesson = {
  id: 'batching',
  title: inBoth('Batch size and compression', '배치 크기와 압축'),
  concept: inBoth(
    'A batch is sent when it has waited linger.ms or has reached batch.size, whichever is first. The producer can compress the whole batch, which saves network and disk for some processor time. Records resemble each other, so large batches compress best.',
    '배치는 linger.ms가 지나거나 batch.size가 차면 전송됩니다. 프로듀서가 배치 전체를 압축하면 CPU를 조금 더 쓰는 대신 네트워크와 디스크를 아낍니다. 레코드는 서로 비슷하므로 배치가 클수록 잘 압축됩니다.',
  ),
  intro: inBoth(
    'At first each record travels alone. Change a setting: the numbers cover the last 3 s.',
    '처음에는 레코드가 하나씩 전송됩니다. 설정을 바꿔 보세요(수치는 최근 3초 기준).',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: intervalMsOf(seed), untilMs: END_MS }),
    endMs: END_MS,
    view: { kind: 'replicas', offsets: 90 },
    knobs,
  }),
  metrics: [metrics.requestRate, metrics.recordsPerRequest, metrics.bytesPerRecord, metrics.wait],
  details: ['metrics'],
  tasks: [perBatch, fewRequests, fewBytes],
  showsBenchmark: true,
}
