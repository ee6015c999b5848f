/** The assignment `producer`: the partition of a record, and the moment at which a batch leaves. `batcher.ts` calls them. */

import { inBoth } from '../../../lab/bilingual.ts'
import { type Assignment, anInteger, randomStage } from '../../engine/assignment.ts'
import type { ProducerCode } from './batcher.ts'

export const producer: Assignment<ProducerCode> = {
  name: 'producer',
  title: inBoth('Partitions and batches', '파티션과 배치'),
  contracts: {
    partitionOfKey: { expects: (result, _key, partitions) => anInteger(result, partitions - 1) },
    sendAt: {
      expects: (result) =>
        typeof result === 'number' && !Number.isNaN(result)
          ? undefined
          : inBoth('a time in milliseconds', '밀리초 단위의 시각'),
    },
    partitionWithoutKey: { expects: (result, waiting) => anInteger(result, waiting.length - 1) },
  },
  stages: [
    {
      id: 'keys',
      title: inBoth('One key, one partition', '같은 키는 같은 파티션으로'),
      points: 2,
      uses: ['partitionOfKey'],
      hint: inBoth(
        'Clearing the sign bit is neither Math.abs nor >>> 0.',
        '부호 비트를 지우는 것은 Math.abs와도, >>> 0과도 다릅니다.',
      ),
    },
    {
      id: 'budget',
      title: inBoth('Batches within a latency budget', '지연 시간 예산 안에서 배치 만들기'),
      points: 2,
      uses: ['sendAt'],
      hint: inBoth(
        'Which record of a batch waits longest? Its clock keeps running after the batch has left.',
        '배치에서 가장 오래 기다리는 레코드는 무엇일까요? 배치를 보낸 뒤에도 그 레코드의 시간은 흐릅니다.',
      ),
    },
    {
      id: 'rush',
      title: inBoth('A rush of orders', '주문 폭주'),
      points: 2,
      uses: ['sendAt'],
      hint: inBoth('A full batch gains nothing by waiting.', '가득 찬 배치는 기다려도 얻는 것이 없습니다.'),
    },
    {
      id: 'sticky',
      title: inBoth('Records without a key', '키가 없는 레코드'),
      points: 2,
      uses: ['sendAt', 'partitionWithoutKey'],
      hint: inBoth('Take turns by batch, not by record.', '레코드마다가 아니라 배치마다 파티션을 바꾸세요.'),
    },
    randomStage,
  ],
}
