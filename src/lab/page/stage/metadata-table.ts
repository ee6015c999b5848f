/** The last committed records of the metadata log, up to the cursor. */

import type { MetadataChange } from '../../recording/metadata-entries.ts'
import { element, elementOf, redraw } from '../elements.ts'
import type { Lab } from '../lab.ts'
import type { StageMoment } from './row.ts'

const ROWS = 4
/** How long a new record is highlighted. */
const FRESH_US = 1_500_000

export function drawMetadata({ lab, run, atUs }: StageMoment): void {
  const { t } = lab
  const entries = run.metadata.filter((entry) => entry.atUs <= atUs).slice(-ROWS)
  const looks = entries.map((entry) => (atUs - entry.atUs < FRESH_US ? 'fresh' : ''))
  const heads = [
    t('Offset', '오프셋'),
    t('Committed', '커밋 시각'),
    t('Metadata log', '메타데이터 로그'),
    t('Meaning', '내용'),
    t('Controller epoch', '컨트롤러 에포크'),
  ]
  redraw(elementOf('metadata'), [heads, entries, looks], () => {
    const rows = entries.map(({ offset, atUs, type, change, epoch }, index) => {
      const time = atUs < 0 ? t('at start', '시작 시') : lab.seconds(atUs)
      const cells = [String(offset), time, element('code', {}, type), meaningOf(change, lab), String(epoch)]
      return element('tr', { className: looks[index]! }, ...cells.map((cell) => element('td', {}, cell)))
    })
    return [element('table', {}, element('tr', {}, ...heads.map((head) => element('th', {}, head))), ...rows)]
  })
}

function meaningOf(change: MetadataChange, { t }: Lab): string {
  if (change.kind === 'topic') return t(`Topic ${change.name} is created`, `토픽 ${change.name} 생성`)
  if (change.kind === 'partition') {
    const leader = change.leader < 0 ? t('no leader', '리더 없음') : `${t('leader', '리더')} ${change.leader}`
    return `${change.name}: ${leader}, ISR [${change.isr.join(', ')}]`
  }
  const states = {
    registered: t('is registered', '등록'),
    fenced: t('is fenced', '차단(fence)'),
    unfenced: t('is unfenced', '차단 해제'),
    stopping: t('is shutting down', '정상 종료 시작'),
  }
  return `${t('Broker', '브로커')} ${change.id} ${states[change.state]}`
}
