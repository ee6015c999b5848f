/**
 * The log: batches with consecutive offsets in segment files, records lost in a power loss, and duplicates from
 * retries.
 */

import { inBoth } from '../../bilingual.ts'
import { duplicateRecords, lostRecords } from '../../metrics/measures.ts'
import { metrics } from '../../metrics/table.ts'
import { oneBroker } from '../../scenes/clusters.ts'
import { TOPIC } from '../../scenes/scene.ts'
import { changesIn, lastPicture } from '../../tasks/findings.ts'
import { type Challenge, missed, mistake, type Prediction, solved } from '../../tasks/task.ts'
import type { Lesson } from '../lesson.ts'

const ASKED_AT_US = 8_500_000

const thirdBatch: Prediction = {
  kind: 'prediction',
  id: 'third-batch',
  ask: async (run) => {
    const next = changesIn(await run([]), 'appended')
      .filter(({ atUs }) => atUs > ASKED_AT_US)
      .slice(0, 3)
    const counts = next.map(({ batch }) => batch.endOffset - batch.baseOffset).join(', ')
    const end = next[0]!.batch.baseOffset
    const { batch, atUs } = next[2]!
    return {
      text: inBoth(
        `At 8.5 s the log end offset is ${end}. The next three batches hold ${counts} records. What is the first offset of the third?`,
        `8.5초에 로그 끝 오프셋은 ${end}입니다. 다음 세 배치에는 레코드가 각각 ${counts}개 있습니다. 세 번째 배치의 첫 오프셋은 얼마일까요?`,
      ),
      answer: batch.baseOffset,
      why: inBoth(
        'Each record takes one offset, and each batch starts at the log end offset.',
        '레코드마다 오프셋을 하나씩 받고, 각 배치는 로그 끝 오프셋에서 시작합니다.',
      ),
      mistakes: [
        mistake(end + 2, 'Offsets count records, not batches.', '오프셋은 배치가 아니라 레코드마다 하나씩 붙습니다.'),
        mistake(
          batch.endOffset,
          'That is the log end offset after the third batch.',
          '세 번째 배치를 추가한 뒤의 로그 끝 오프셋입니다.',
        ),
        mistake(
          batch.baseOffset + 1,
          'The log end offset is still free: the next record gets it.',
          '로그 끝 오프셋은 다음에 들어올 레코드가 받을 번호입니다.',
        ),
        mistake(
          batch.baseOffset - 1,
          'That is the last record of the second batch.',
          '두 번째 배치의 마지막 레코드입니다.',
        ),
      ],
      acts: [],
      shownAtUs: atUs,
    }
  },
}

const lose: Challenge = {
  kind: 'challenge',
  id: 'lose',
  goal: inBoth(
    'Make the broker lose records that it has acknowledged.',
    '브로커가 이미 ack를 보낸 레코드를 유실시켜 보세요.',
  ),
  settings: ['flush.messages'],
  judge: (run, { acts }) => {
    const count = lostRecords(run, run.endUs)
    if (count > 0) {
      return solved(
        `${count} records were only in the page cache. Kafka acknowledges before it flushes, and relies on replicas. With flush.messages=1 it would flush first.`,
        `레코드 ${count}개가 페이지 캐시에만 있었습니다. Kafka는 디스크에 기록하기 전에 ack를 보내고, 내구성은 복제로 확보합니다. flush.messages=1이면 디스크에 먼저 기록합니다.`,
      )
    }
    if (!acts.some(({ kind, who }) => kind === 'power' && who === '1')) {
      return missed(
        'Nothing is lost: the page cache outlives the process. What does it not outlive?',
        '유실된 레코드가 없습니다. 프로세스가 죽어도 페이지 캐시는 남습니다. 언제 사라질까요?',
      )
    }
    if (lastPicture(run).nodes.get(1) !== 'ready') {
      return missed(
        'Start the broker again to see what it finds on its disk.',
        '브로커를 다시 시작해 디스크에 무엇이 남았는지 보세요.',
      )
    }
    return missed(
      'When the power failed, everything had reached the disk, by a flush or by luck. Try a moment with unflushed records.',
      '전원이 나갔을 때는 레코드가 모두 디스크에 기록된 뒤였습니다. 아직 디스크에 기록되지 않은 레코드가 있을 때 해 보세요.',
    )
  },
}

const duplicate: Challenge = {
  kind: 'challenge',
  id: 'duplicate',
  goal: inBoth(
    'Get one order into the log twice. Open Requests and click one to drop it.',
    '같은 주문이 로그에 두 번 들어가게 하세요. “요청”을 열어 요청이나 응답을 클릭하면 유실시킬 수 있습니다.',
  ),
  settings: ['enable.idempotence', 'acks'],
  judge: (run, { acts }) => {
    if (duplicateRecords(run, run.endUs) > 0) {
      return solved(
        'The batch was stored but its response was lost, so the producer sent it again. Without sequence numbers the broker cannot tell.',
        '배치는 저장되었지만 응답이 유실되어 프로듀서가 다시 보냈습니다. 시퀀스 번호가 없으면 브로커는 중복인지 알 수 없습니다.',
      )
    }
    const drops = acts.filter((act) => act.kind === 'drop' && act.api === 'Produce')
    if (drops.length === 0) {
      return missed(
        'The producer has no reason to retry a stored batch. Drop a Produce request or response.',
        '프로듀서가 저장된 배치를 다시 보낼 이유가 없습니다. Produce 요청이나 응답을 유실시켜 보세요.',
      )
    }
    if (drops.every(({ who }) => who === 'shop')) {
      return missed(
        'The request never arrived, so the retry is the only copy. Drop the response.',
        '요청이 도착하지 않았으므로 재시도한 배치만 저장되었습니다. 응답을 유실시켜 보세요.',
      )
    }
    return missed(
      'The broker recognised the retry by its sequence number (KIP-98). Turn enable.idempotence off first.',
      '브로커가 시퀀스 번호를 보고 중복을 걸러 냈습니다(KIP-98). 먼저 멱등성(enable.idempotence)을 끄세요.',
    )
  },
}

export const log: Lesson = {
  id: 'log',
  title: inBoth('Records and the log', '메시지와 로그'),
  concept: inBoth(
    'A record, also called a message, is just bytes to Kafka, with an optional key. Records travel in batches, and the broker appends each batch to a log on its disk. Every record gets the next offset, and is never changed afterwards.',
    '레코드(책에서 말하는 메시지)는 Kafka 입장에서 단순한 바이트 배열이며, 키를 붙일 수 있습니다. 레코드는 배치로 전송되고, 브로커는 배치를 디스크의 로그 끝에 추가합니다. 레코드는 차례로 오프셋을 받고 그 뒤로 바뀌지 않습니다.',
  ),
  intro: inBoth(
    'Each batch lands at the end of the log, and then the broker acknowledges it.',
    '배치가 로그 끝에 추가되면 브로커가 ack를 보냅니다.',
  ),
  sceneOf: (seed) => ({
    ...oneBroker(seed, { everyMs: 1000, counts: [2, 4] }),
    // Slow enough that a request and its response can be clicked separately.
    network: { latencyMinUs: 50_000, latencyMeanUs: 52_000 },
    topicSettings: { 'segment.ms': '9500' },
    view: { kind: 'replicas', showsFiles: true },
    knobs: [
      { target: 'shop', name: 'enable.idempotence', values: ['true', 'false'] },
      { target: TOPIC, name: 'flush.messages', values: ['9223372036854775807', '10', '1'] },
    ],
  }),
  metrics: [metrics.acknowledged, metrics.unflushed, metrics.lost, metrics.duplicates],
  details: ['logs'],
  tasks: [thirdBatch, lose, duplicate],
}
