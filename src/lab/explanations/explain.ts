/** Describes each change of a recording in words. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { Batch, Change } from '../recording/change.ts'
import type { Picture } from '../recording/picture.ts'
import type { Scene } from '../scenes/scene.ts'
import { wordsOf } from '../script/act-words.ts'
import { codePlaces } from './code-places.ts'
import { explainAct } from './explain-act.ts'
import { about, type Explanation, machineName } from './explanation.ts'

interface Context {
  readonly scene: Scene
  readonly before: Picture
  /** Makes a sentence about the node or client of the change. */
  readonly it: (en: string, ko: string) => Bilingual
}

type Explainer<Kind extends Change['kind']> = (
  change: Extract<Change, { kind: Kind }>,
  context: Context,
) => Explanation | undefined

/** Returns undefined for a change that merely follows from another. `before` is the picture before the change. */
export function explain(change: Change, before: Picture, scene: Scene): Explanation | undefined {
  const who = 'node' in change ? change.node : 'client' in change ? change.client : ''
  const explainer = explainers[change.kind] as Explainer<Change['kind']>
  return explainer(change, { scene, before, it: (en, ko) => about(machineName(scene, who), en, ko) })
}

function rangeOf({ baseOffset, endOffset }: Omit<Batch, 'epoch'>): string {
  return endOffset - baseOffset === 1 ? String(baseOffset) : `${baseOffset}–${endOffset - 1}`
}

const ofPartition: Explainer<'committed'> = ({ leader, epoch, isr }, { before }) => {
  const names = isr.toSorted().join(', ')
  const code = codePlaces.chooseLeader
  if (leader < 0) {
    const why = inBoth(
      'No live replica is known to have every committed record (KIP-966).',
      '커밋된 레코드를 모두 가졌다고 알려진 복제본 중 살아 있는 것이 없습니다 (KIP-966).',
    )
    return before.leader < 0
      ? undefined
      : { what: inBoth('The partition has no leader.', '파티션에 리더가 없습니다.'), why, code, isFault: true }
  }
  if (before.leaderEpoch < 0) {
    return {
      what: inBoth(
        `The partition is created. Broker ${leader} leads.`,
        `파티션이 생성됩니다. 리더는 브로커 ${leader}입니다.`,
      ),
    }
  }
  if (leader !== before.leader) {
    const isFromIsr = before.isr.includes(leader)
    return {
      what: inBoth(
        `Broker ${leader} leads in epoch ${epoch}. ISR: ${names}.`,
        `에포크 ${epoch}의 리더는 브로커 ${leader}입니다. ISR: ${names}.`,
      ),
      why: isFromIsr
        ? inBoth(
            'The controller picks a leader from the ISR, whose members have every committed record (KIP-631).',
            '컨트롤러는 커밋된 레코드를 모두 가진 ISR에서 리더를 고릅니다 (KIP-631).',
          )
        : inBoth(
            'It was not in the ISR. That is safe only if it has every committed record (KIP-966).',
            'ISR에 없던 복제본입니다. 커밋된 레코드를 모두 가졌을 때만 안전합니다 (KIP-966).',
          ),
      code,
    }
  }
  if (isr.length === before.isr.length) return undefined
  return isr.length < before.isr.length
    ? {
        what: inBoth(`The ISR shrinks to ${names}.`, `ISR이 줄어듭니다: ${names}.`),
        why: inBoth(
          'A replica leaves the ISR when its broker is fenced, or it lags for replica.lag.time.max.ms (KIP-497).',
          '브로커가 펜싱되거나 replica.lag.time.max.ms 동안 뒤처진 복제본은 ISR에서 빠집니다 (KIP-497).',
        ),
        code,
      }
    : {
        what: inBoth(`The ISR grows to ${names}.`, `ISR이 늘어납니다: ${names}.`),
        why: inBoth(
          'When a follower has caught up, the leader asks the controller to add it (KIP-497).',
          '팔로워가 따라잡으면 리더가 컨트롤러에 추가를 요청합니다 (KIP-497).',
        ),
        code: codePlaces.noteFetch,
      }
}

const ofTruncation: Explainer<'truncated'> = ({ node, endOffset }, { before, it }) => {
  const log = before.replicas.get(node)
  if (log === undefined || log.endOffset <= endOffset) return undefined
  const range = rangeOf({ baseOffset: endOffset, endOffset: log.endOffset })
  return log.role === 'none'
    ? {
        what: it(`has lost ${range}`, `오프셋 ${range} 유실`),
        why: inBoth(
          'Recovery keeps the log up to the first batch that is missing or fails its CRC.',
          '복구는 빠졌거나 CRC가 틀린 첫 배치 앞까지만 로그를 남깁니다.',
        ),
        code: codePlaces.recover,
        isFault: true,
      }
    : {
        what: it(`truncates ${range}`, `오프셋 ${range} 절단`),
        why: inBoth(
          'The leader says where that epoch ended in its log. The follower deletes the rest (KIP-101).',
          '리더가 그 에포크가 끝난 곳을 알려 주면 팔로워는 그 뒤를 지웁니다 (KIP-101).',
        ),
        code: codePlaces.truncate,
      }
}

const ofMember: Explainer<'member'> = ({ state, partitions = [], group, hasLeft }, { it }) => {
  const names = partitions.join(', ')
  const code = codePlaces.followGroup
  if (state === 'joining') return { what: it(`joins the group ${group}`, `${group} 그룹에 참여합니다`), code }
  if (state === 'gone') {
    return {
      what: it('is gone', '사라졌습니다'),
      why: hasLeft
        ? inBoth(
            'It told the coordinator, so the group need not wait, unless it is a static member (KIP-345).',
            '코디네이터에 알렸으므로, 정적 멤버가 아니라면 그룹은 기다리지 않습니다 (KIP-345).',
          )
        : inBoth(
            'The group finds out only when its session expires (KIP-62).',
            '세션이 만료되어야 그룹이 알게 됩니다 (KIP-62).',
          ),
    }
  }
  return state === 'idle'
    ? {
        what: it(`gives up ${names}`, `${names} 반납`),
        why: inBoth(
          'An eager rebalance revokes all partitions, an incremental one only those that move (KIP-429, KIP-848).',
          '즉시 리밸런스는 모든 파티션을, 점진적 리밸런스는 옮겨 갈 것만 회수합니다 (KIP-429, KIP-848).',
        ),
        code,
      }
    : {
        what: it(`is assigned ${names}`, `${names} 할당받음`),
        why: inBoth(
          'It starts at the group’s committed offset, or else as auto.offset.reset says.',
          '그룹이 커밋한 오프셋부터, 없으면 auto.offset.reset에 따라 시작합니다.',
        ),
        code,
      }
}

const explainers: { readonly [Kind in Change['kind']]: Explainer<Kind> } = {
  committed: ofPartition,
  truncated: ofTruncation,
  member: ofMember,
  fenced: (_change, { it }) => ({
    what: it('is fenced', '펜싱됩니다'),
    why: inBoth(
      'The controller fences a broker that shuts down, or sends no heartbeat for broker.session.timeout.ms (KIP-631).',
      '컨트롤러는 종료하거나 broker.session.timeout.ms 동안 하트비트가 없는 브로커를 펜싱합니다 (KIP-631).',
    ),
    code: codePlaces.fence,
  }),
  role: () => undefined,
  fault: () => undefined,
  act: ({ act, isOver }, { scene }) => explainAct(act, isOver, scene),
  'act-failed': ({ act, problem }) => ({
    what: inBoth(`“${wordsOf(act).join(' ')}” fails: ${problem}`, `“${wordsOf(act).join(' ')}” 실패: ${problem}`),
    isFault: true,
  }),
  node: ({ state }, { it }) => (state === 'ready' ? { what: it('is ready', '준비되었습니다') } : undefined),
  controller: ({ isActive }, { it }) => ({
    what: isActive
      ? it('becomes the active controller', '활성 컨트롤러가 됩니다')
      : it('is no longer the active controller', '활성 컨트롤러에서 물러납니다'),
    why: inBoth(
      'The active controller needs a majority of the quorum behind it (KIP-595).',
      '활성 컨트롤러에게는 쿼럼 과반수의 지지가 필요합니다 (KIP-595).',
    ),
    code: codePlaces.elect,
  }),
  appended: ({ node, batch }, { before, it }) => {
    const isLeader = before.replicas.get(node)?.role === 'leader'
    return {
      what: it(`appends ${rangeOf(batch)}`, `오프셋 ${rangeOf(batch)} 추가`),
      why: isLeader
        ? inBoth(
            'The leader stamps the batch with the next offset and its epoch (KIP-101).',
            '리더는 배치에 다음 오프셋과 자기 에포크를 찍습니다 (KIP-101).',
          )
        : inBoth(
            'A follower fetches the leader’s batches and appends them unchanged.',
            '팔로워는 리더의 배치를 페치해 그대로 추가합니다.',
          ),
      code: isLeader ? codePlaces.appendAsLeader : codePlaces.appendAsFollower,
      isRoutine: true,
    }
  },
  watermark: ({ node, offset }, { before, it }) => {
    const log = before.replicas.get(node)
    if (log === undefined || log.highWatermark === offset) return undefined
    const what = it(`moves its high watermark to ${offset}`, `하이 워터마크 ${offset}`)
    return log.role === 'leader'
      ? {
          what,
          why: inBoth(
            'It is the smallest log end in the ISR. A follower reports its end with its next fetch.',
            'ISR에서 가장 작은 로그 끝입니다. 팔로워는 다음 페치로 자기 끝을 알립니다.',
          ),
          code: codePlaces.noteFetch,
          isRoutine: true,
        }
      : {
          what,
          why: inBoth(
            'A follower learns it from a fetch response, so it trails the leader’s.',
            '팔로워는 페치 응답으로 알게 되므로 리더보다 늦습니다.',
          ),
          isRoutine: true,
        }
  },
  flushed: ({ endOffset }, { it }) => ({
    what: it(`has flushed everything below ${endOffset}`, `${endOffset} 미만을 모두 플러시했습니다`),
    why: inBoth(
      'Only flushed records are sure to survive a power loss.',
      '플러시된 레코드만 정전에도 확실히 남습니다.',
    ),
    code: codePlaces.flush,
    isRoutine: true,
  }),
  rolled: ({ baseOffset }, { it }) => ({
    what: it(`starts a segment at ${baseOffset}`, `${baseOffset}에서 새 세그먼트를 시작합니다`),
    why: inBoth(
      'A segment is closed and flushed at segment.bytes or segment.ms (KIP-33).',
      '세그먼트는 segment.bytes나 segment.ms에 이르면 닫히고 플러시됩니다 (KIP-33).',
    ),
    code: codePlaces.roll,
  }),
  'start-moved': ({ node, startOffset }, { before, it }) => {
    if (startOffset <= (before.replicas.get(node)?.startOffset ?? 0)) return undefined
    return {
      what: it(`deletes everything below ${startOffset}`, `${startOffset} 미만을 모두 삭제합니다`),
      why: inBoth(
        'Retention deletes whole segments, by size or by their newest timestamp (KIP-33).',
        '보존 정책은 크기나 가장 새 타임스탬프를 기준으로 세그먼트를 통째로 지웁니다 (KIP-33).',
      ),
      code: codePlaces.retain,
    }
  },
  acknowledged: ({ endOffset }) => ({
    what: inBoth(
      `The producer gets an acknowledgement up to ${endOffset - 1}.`,
      `프로듀서가 ${endOffset - 1}까지 확인 응답을 받습니다.`,
    ),
    why: inBoth(
      'With acks=all the leader answers when the whole ISR has the batch, with acks=1 at once.',
      'acks=all이면 ISR 전체가 배치를 가졌을 때, acks=1이면 곧바로 리더가 응답합니다.',
    ),
    code: codePlaces.acknowledge,
    isRoutine: true,
  }),
  refused: ({ error }, { it }) => ({
    what: it(`answers ${error}`, `${error} 응답`),
    why: error.startsWith('NOT_ENOUGH_REPLICAS')
      ? inBoth(
          'With acks=all the ISR must have at least min.insync.replicas members.',
          'acks=all이면 ISR이 min.insync.replicas 이상이어야 합니다.',
        )
      : inBoth(
          'The producer retries a temporary error until delivery.timeout.ms ends (KIP-91).',
          '프로듀서는 일시적 오류를 delivery.timeout.ms까지 재시도합니다 (KIP-91).',
        ),
    code: codePlaces.refuse,
    isFault: true,
  }),
  app: ({ client, says, tone, why }) => ({
    what: inBoth(`${client}: ${says.en}.`, `${client}: ${says.ko}.`),
    ...(why && { why }),
    isFault: tone === 'bad',
  }),
  'send-failed': ({ error }) => ({
    what: inBoth(`The producer gives up on a record: ${error}.`, `프로듀서가 레코드를 포기합니다: ${error}.`),
    isFault: true,
  }),
  consumed: ({ endOffset }) => ({
    what: inBoth(
      `A consumer receives records up to ${endOffset - 1}.`,
      `컨슈머가 ${endOffset - 1}까지의 레코드를 받습니다.`,
    ),
    why: inBoth(
      'Consumers see only records below the high watermark.',
      '컨슈머는 하이 워터마크 아래의 레코드만 봅니다.',
    ),
    code: codePlaces.read,
    isRoutine: true,
  }),
  processing: (work, { it }) => ({
    what: it(`processes ${rangeOf(work)}`, `오프셋 ${rangeOf(work)} 처리 중`),
    isRoutine: true,
  }),
  processed: ({ isWhole }, { it }) =>
    isWhole ? undefined : { what: it('leaves records half processed', '레코드를 처리하다 말았습니다'), isFault: true },
  position: ({ offset }, { it }) => ({
    what: it(`commits offset ${offset}`, `오프셋 ${offset} 커밋`),
    why: inBoth(
      'It is the next offset for the group to read, stored in __consumer_offsets.',
      '그룹이 다음에 읽을 오프셋이며 __consumer_offsets에 저장됩니다.',
    ),
    code: codePlaces.commit,
    isRoutine: true,
  }),
  'commit-failed': ({ error }, { it }) => ({
    what: it(`cannot commit: ${error}`, `커밋 실패 (${error})`),
    code: codePlaces.commit,
    isFault: true,
  }),
}
