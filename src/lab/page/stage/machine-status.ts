/** What a node or client is doing at a moment, in a word or two. */

import { type Bilingual, inBoth } from '../../bilingual.ts'
import { ownedBy } from '../../recording/owners.ts'
import type { Picture } from '../../recording/picture.ts'
import { nodesIn, TOPIC } from '../../scenes/scene.ts'
import { type Act, endsProcess } from '../../script/act.ts'
import type { RowContent, StageMoment } from './row.ts'

const faultNames: readonly (readonly [Act['kind'], Bilingual])[] = [
  ['power', inBoth('no power', '전원 꺼짐')],
  ['kill', inBoth('killed', '강제 종료됨')],
  ['stop', inBoth('stopped', '정상 종료')],
  ['pause', inBoth('paused', '일시 정지')],
  ['isolate', inBoth('isolated', '격리됨')],
  ['cut', inBoth('link cut', '연결 끊김')],
  ['block', inBoth('link cut', '연결 끊김')],
  ['delay', inBoth('slow link', '연결 지연')],
]

export function statusOf(moment: StageMoment, who: string, picture: Picture): Pick<RowContent, 'status' | 'look'> {
  const { say, activeActs, scene } = moment.lab
  const usual = scene.nodes.some(({ id }) => String(id) === who)
    ? ofNode(moment, Number(who), picture)
    : { status: ofClient(moment, who, picture), look: '' }
  const fault = faultNames.find(([kind]) => activeActs.some((act) => act.who === who && act.kind === kind))
  if (fault === undefined) return usual
  const [kind, name] = fault
  return { status: say(name), look: endsProcess({ kind }) ? 'down' : `${usual.look} troubled` }
}

/** As the node itself sees it: a deposed leader may not know yet. */
function ofNode(
  { lab: { t, scene } }: StageMoment,
  node: number,
  picture: Picture,
): Pick<RowContent, 'status' | 'look'> {
  if (picture.nodes.get(node) !== 'ready') return { status: t('starting', '시작 중'), look: 'troubled' }
  if (!nodesIn(scene, 'broker').includes(node)) {
    return picture.controller === node
      ? { status: t('active', '액티브'), look: 'leads' }
      : { status: t('standby', '대기'), look: '' }
  }
  const log = picture.replicas.get(node)
  return log?.role === 'leader'
    ? { status: t('leader', '리더'), look: 'leads' }
    : { status: t('follower', '팔로워'), look: '' }
}

function ofClient({ lab: { t, scene }, run, atUs }: StageMoment, who: string, { members }: Picture): string {
  if (scene.producers.some(({ name }) => name === who)) return t('producer', '프로듀서')
  if (!members.has(who)) return t('consumer', '컨슈머')
  const owned = ownedBy(run.ownerships, who, atUs)
    .map((name) => name.slice(TOPIC.length + 1))
    .join(', ')
  if (owned === '') return t('no partition', '파티션 없음')
  return scene.consumers.length === 1 ? t('consumer', '컨슈머') : t(`reads ${owned}`, `파티션 ${owned} 담당`)
}
