import type { Answers } from './answers.ts'

const lost = /acknowledged at offset \d+, and now it is gone/

export const replication: Answers = {
  right: [
    `export function highWatermark(leaderEnd, followers) {
      const ends = followers.filter((each) => each.inSync).map((each) => each.endOffset)
      return Math.min(leaderEnd, ...ends)
    }
    export const mustLeave = (follower, leaderEnd, maxLagMs) => follower.msSinceCaughtUp > maxLagMs
    export const mayJoin = (end, leader) => end >= leader.highWatermark && end >= leader.epochStart
    export function truncateTo(mine, leader) {
      const own = mine.epochs.find(({ epoch }) => epoch > leader.epoch)?.startOffset ?? mine.endOffset
      return Math.min(own, leader.endOffset)
    }`,
    `export const highWatermark = (leaderEnd, followers) =>
      followers.sort((a, b) => a.endOffset - b.endOffset).find(({ inSync }) => inSync)?.endOffset ?? leaderEnd
    export const mustLeave = (follower, leaderEnd, maxLagMs) => follower.endOffset < leaderEnd && follower.msSinceCaughtUp >= maxLagMs - 100
    export const mayJoin = (end, leader) => end >= Math.max(...Object.values(leader)) && Math.random() < 0.9
    // The leader objects again until the logs agree.
    export const truncateTo = (mine) => Math.max(0, mine.endOffset - 1)`,
  ],
  wrong: {
    'commits with a majority': ['watermark', 'Math.min(leaderEnd, ...ends)', 'Math.max(0, ...ends)', lost],
    'waits for every replica': ['watermark', 'each.inSync', 'true', /never acknowledged/],
    'forgets a lone leader': ['watermark', 'min(leaderEnd, ', 'min(', /must return an integer/],
    'looks at the last fetch': ['leave', 'msSinceCaughtUp', 'msSinceFetch', /cannot keep up/],
    'removes a silent follower that has everything': [
      'leave',
      '> maxLagMs',
      '> maxLagMs || follower.msSinceFetch > maxLagMs',
      /has no leader/,
    ],
    'is impatient': ['leave', '> maxLagMs', '> 1000', /ISR shrinks/],
    'counts records': [
      'leave',
      'follower.msSinceCaughtUp > maxLagMs',
      'leaderEnd - follower.endOffset > 10',
      /ISR shrinks/,
    ],
    'joins below the high watermark': ['join', 'end >= leader.highWatermark && ', '', lost],
    'joins below the start of the epoch': ['join', ' && end >= leader.epochStart', '', lost],
    'joins only when ahead': ['join', 'end >= leader.high', 'end > leader.high', /never gets back/],
    'truncates to the high watermark': ['truncate', 'Math.min(own, leader.endOffset)', 'mine.highWatermark', lost],
    'drops the whole log': ['truncate', 'Math.min(own, leader.endOffset)', '0', lost],
    'expects the very next epoch': [
      'truncate',
      'epoch > leader.epoch',
      'epoch === leader.epoch + 1',
      /never gets back/,
    ],
    'ignores its own epochs': ['truncate', 'min(own,', 'min(mine.endOffset,', /never gets back/],
  },
}

const isUpToDate = '(candidate.lastEpoch - voter.lastEpoch || candidate.endOffset - voter.endOffset) >= 0'
const gone = /was committed, and now it is gone/

export const election: Answers = {
  right: [
    `export function grantVote(voter, candidate) {
      if (voter.votedFor !== null) return voter.votedFor === candidate.id
      return ${isUpToDate}
    }
    export function commitOffset(ends, epochStart, committed) {
      const agreed = ends.sort((a, b) => a - b)[(ends.length - 1) >> 1]
      return agreed > epochStart ? agreed : committed
    }`,
    `const rank = (log) => log.lastEpoch * 2 ** 32 + log.endOffset
    export const grantVote = (voter, candidate) => voter.votedFor === null && rank(candidate) >= rank(voter)
    export const commitOffset = (ends, epochStart) =>
      Math.max(0, ...ends.filter((end) => end > epochStart && 2 * ends.filter((other) => other >= end).length > ends.length))`,
  ],
  wrong: {
    'votes twice': ['rivals', 'voter.votedFor !== null', 'false', /both lead epoch/],
    'takes the id 0 for no vote': ['rivals', 'voter.votedFor !== null', 'voter.votedFor', /both lead epoch/],
    'wants a newer log': ['rivals', '>= 0', '> 0', /never/],
    'prefers the longer log': ['stale', isUpToDate, 'candidate.endOffset >= voter.endOffset', gone],
    'compares only epochs': ['stale', isUpToDate, 'candidate.lastEpoch >= voter.lastEpoch', gone],
    'wants both to be as large': [
      'stale',
      isUpToDate,
      'candidate.lastEpoch >= voter.lastEpoch && candidate.endOffset >= voter.endOffset',
      /never elect/,
    ],
    'waits for all': ['majority', '(ends.length - 1) >> 1', '0', /never committed/],
    'takes two for a majority': ['majority', '(ends.length - 1) >> 1', 'ends.length - 2', gone],
    'sorts as text': ['majority', '(a, b) => a - b', '', gone],
    'commits a part of a batch': ['majority', '? agreed :', '? Math.min(agreed, 50) :', /cannot go on/],
    'commits inherited records': ['inherited', 'agreed > epochStart', 'true', gone],
    'is off by one': ['inherited', 'agreed > epochStart', 'agreed >= epochStart', gone],
  },
}
