/** Week 12: votes and commits in the controller quorum. */

import { committable } from '../../../broker/quorum/raft/leading.ts'
import type { LogEnd } from '../../../broker/quorum/raft/raft-events.ts'
import { majorityInPageCaches, votesForALogThatLacksRecords } from '../../../sim/mutants/parts/quorum.ts'
import { allRules, type Rules } from '../../../sim/mutants/rules.ts'
import { inBoth } from '../../bilingual.ts'
import { asSubject } from '../../explanations/particles.ts'
import { ofMutant, type Part, type RuleKind, table, wrong } from '../kind.ts'
import { headings, lastInsteadOfNext, range } from '../words.ts'

const VOTERS = range(1, 6)
const voter = inBoth('voter', '투표자')

export const votes: RuleKind = {
  id: 'votes',
  title: inBoth('Counting votes', '득표 수 세기'),
  rule: inBoth(
    'A voter grants its vote if the candidate’s log is at least as up to date as its own. The higher last epoch wins, and the length decides only between equal epochs (Raft §5.4.1).',
    '투표자는 후보의 로그가 자기 로그보다 뒤처지지 않았을 때 표를 줍니다. 마지막 에포크가 높은 쪽이 앞선 것이고, 길이는 에포크가 같을 때만 비교합니다(Raft §5.4.1).',
  ),
  scene: 'lesson=quorum&cut=4:5@3000&kill=5@9000&at=8500',
  claims: [
    'sometime: 6 → 4: pre-vote refused',
    'sometime: 4 → 6: vote granted',
    'event: Controller 6 becomes the active controller',
    'no event: Controller 4 becomes the active controller',
  ],
  hasFewAnswers: true,
  pose(choose) {
    const epoch = choose.between('epoch', 2, 7)
    const end = choose.between('end', 10, 80)
    const logs = choose.several(
      'logs',
      5,
      5,
      (each): LogEnd => ({ epoch: epoch + each.between('epoch', 0, 2), endOffset: end + each.between('end', 0, 5) }),
    )
    const partOf = (id: number): Part => {
      const own = logs[id - 1]!
      const countIf = (grants: (mine: LogEnd) => boolean): number =>
        logs.filter((mine) => mine === own || grants(mine)).length
      const answerWith = ({ quorum }: Rules): number => countIf((mine) => quorum.isUpToDate(own, mine))
      return {
        asks: inBoth(`How many votes would voter ${id} get?`, `투표자 ${asSubject(id)} 후보라면 몇 표를 얻습니까?`),
        answer: answerWith(allRules),
        wrong: [
          wrong(
            countIf((mine) => own.endOffset >= mine.endOffset),
            'The last epoch counts before the length.',
            '길이보다 마지막 에포크를 먼저 비교합니다.',
          ),
          wrong(
            countIf((mine) => own.epoch >= mine.epoch),
            'Between equal epochs, the length decides.',
            '에포크가 같으면 길이를 비교합니다.',
          ),
          wrong(
            countIf((mine) => own.epoch >= mine.epoch && own.endOffset >= mine.endOffset),
            'A higher last epoch wins even with a shorter log.',
            '마지막 에포크가 높으면 로그가 짧아도 앞선 것입니다.',
          ),
          wrong(
            countIf((mine) => !allRules.quorum.isUpToDate(mine, own)),
            'An equal log is enough for a vote.',
            '로그가 같아도 표를 줍니다.',
          ),
          ofMutant(
            votesForALogThatLacksRecords,
            answerWith,
            'A voter refuses a candidate whose log is behind its own.',
            '투표자는 자기보다 로그가 뒤처진 후보에게 표를 주지 않습니다.',
          ),
        ],
      }
    }
    const [one = 0, other = 0] = choose.shuffled('candidates', VOTERS)
    if (logs[one - 1]!.epoch === logs[other - 1]!.epoch && logs[one - 1]!.endOffset === logs[other - 1]!.endOffset)
      return undefined
    if (new Set(logs.map((log) => log.epoch)).size === 1) return undefined
    return {
      text: inBoth(
        'A quorum has lost its leader. Suppose that only one voter becomes a candidate, in a new epoch, and that all others answer it. Count its own vote too.',
        '쿼럼에 리더가 없습니다. 투표자 하나만 새 에포크에서 후보가 되고, 나머지는 모두 그 요청에 응답한다고 합시다. 후보 자신의 표도 셉니다.',
      ),
      shows: [
        table(
          [voter, ...VOTERS],
          [
            [inBoth('epoch of the last record', '마지막 레코드의 에포크'), ...logs.map((log) => log.epoch)],
            [headings.logEnd, ...logs.map((log) => log.endOffset)],
          ],
        ),
      ],
      parts: [partOf(one), partOf(other)],
    }
  },
}

export const quorumCommit: RuleKind = {
  id: 'quorum-commit',
  title: inBoth('Committing by majority', '과반수로 커밋하기'),
  rule: inBoth(
    'The high watermark moves to the offset that a majority has flushed, but only if that includes a record of the leader’s own epoch. Until then, another leader could still overwrite the older records (Raft §5.4.2).',
    '하이 워터마크는 과반수가 플러시한 오프셋까지 올라가되, 그 안에 리더 자신의 에포크에서 쓴 레코드가 있어야 합니다. 그 전에는 다른 리더가 이전 에포크의 레코드를 덮어쓸 수 있습니다(Raft §5.4.2).',
  ),
  scene: 'lesson=quorum&kill=4@8000&kill=6@11000&at=7500',
  claims: [
    'sometime: Controller 5 leads, and reaches a majority: 2 of 3',
    'sometime: 5: 1, 1, 1, 1, 1, 1, 1, log end 40',
    'sometime: 5: * pending, 1, pending, 1, pending',
  ],
  pose(choose) {
    const before = choose.between('before', 10, 80)
    const [leaderEnd = 0, ...ends] = choose
      .shuffled('ends', range(before + 1, before + 16))
      .slice(0, 5)
      .sort((a, b) => b - a)
    const epochStart = choose.between('start', before + 1, leaderEnd - 1)
    const logs = [leaderEnd, ...choose.shuffled('order', ends)].map((flushedEnd) => ({
      flushedEnd,
      endOffset: Math.min(leaderEnd, flushedEnd + choose.between('cached', 0, 3)),
    }))
    const answerWith = ({ quorum }: Rules): number =>
      Math.max(before, committable(logs.map(quorum.heldEnd), { epochStart }, { rules: quorum }))
    const answer = answerWith(allRules)
    const ownEpoch = [
      'No majority has a record of the leader’s own epoch yet.',
      '리더 자신의 에포크에서 쓴 레코드가 아직 과반수에 없습니다.',
    ] as const
    return {
      text: inBoth(
        `Voter 1 leads the controller quorum. The first record of its epoch has offset ${epochStart}, and the high watermark is ${before}. The other logs agree with its own, as far as they go. It now learns this state.`,
        `투표자 1이 컨트롤러 쿼럼의 리더입니다. 이 리더의 에포크에서 쓴 첫 레코드의 오프셋은 ${epochStart}, 하이 워터마크는 ${before}입니다. 다른 로그는 모두 리더 로그의 앞부분과 같습니다. 이제 리더가 다음 상태를 알게 됩니다.`,
      ),
      shows: [
        table(
          [voter, ...VOTERS],
          [
            [headings.logEnd, ...logs.map((log) => log.endOffset)],
            [inBoth('flushed below offset', '플러시된 끝 오프셋'), ...logs.map((log) => log.flushedEnd)],
          ],
        ),
      ],
      parts: [
        {
          asks: inBoth('What is the high watermark afterwards?', '그 뒤의 하이 워터마크는 얼마입니까?'),
          answer,
          wrong: [
            wrong(ends[1]!, ...ownEpoch),
            wrong(
              before,
              'A majority has flushed a record of the leader’s epoch, which commits all before it too.',
              '리더의 에포크에서 쓴 레코드를 과반수가 플러시했으므로, 그 앞의 레코드까지 모두 커밋됩니다.',
            ),
            ofMutant(
              majorityInPageCaches,
              answerWith,
              'A voter’s records count only when they are flushed.',
              '투표자의 레코드는 플러시된 것만 셉니다.',
            ),
            wrong(ends[0]!, 'Two of five are no majority.', '다섯 중 둘은 과반수가 아닙니다.'),
            ...ends
              .slice(2)
              .map((end) =>
                answer === before
                  ? wrong(end, ...ownEpoch)
                  : wrong(
                      end,
                      'Three of five are enough, and the leader is one of them.',
                      '리더를 포함해 다섯 중 셋이면 충분합니다.',
                    ),
              ),
            lastInsteadOfNext(answer),
          ],
        },
      ],
    }
  },
}
