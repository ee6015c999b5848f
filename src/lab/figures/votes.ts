/** The elections of the controllers: a column for each epoch, with each voter's vote and the winner. Pre-votes are left out. */

import { type Bilingual, inBoth } from '../bilingual.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import { nodesIn } from '../scenes/scene.ts'
import type { Grid, Heading, Tile, Words } from './figure.ts'

const EPOCHS_MAX = 5

interface Ballot {
  readonly node: number
  readonly epoch: number
  readonly candidateId: number
  readonly isGranted: boolean
}

export const controllerName = (node: number): Bilingual => inBoth(`Controller ${node}`, `컨트롤러 ${node}`)

const roleWords: Readonly<Record<string, Bilingual>> = {
  leader: inBoth('leader', '리더'),
  follower: inBoth('follower', '팔로워'),
  candidate: inBoth('candidate', '후보'),
  prospective: inBoth('pre-vote', '사전 투표'),
  resigned: inBoth('resigned', '사임'),
  down: inBoth('down', '다운'),
}

/** A controller's status. The role may also be `down`. */
export function roleOf(role: string, epoch: number): Omit<Heading, 'name'> {
  const { en, ko } = roleWords[role] ?? inBoth('no leader', '리더 없음')
  return {
    status: inBoth(`${en}, epoch ${epoch}`, `${ko}, 에포크 ${epoch}`),
    tone: role === 'leader' ? 'leader' : undefined,
  }
}

export function votesGrid({ scene, traces, recording }: RecordedScene, atUs: number): Grid {
  const voters = nodesIn(scene, 'controller')
  const past = traces.filter((trace) => trace.atUs <= atUs && voters.includes(trace.node))
  const ballots = past.flatMap(({ node, event }) =>
    event.type === 'VoteAnswered' && !event.isPreVote ? { ...event, node } : [],
  )
  const roles = past.flatMap(({ node, event }) => (event.type === 'QuorumRoleChanged' ? { ...event, node } : []))
  const epochs = [...new Set(ballots.map(({ epoch }) => epoch))].sort((a, b) => a - b).slice(-EPOCHS_MAX)
  const winnersOf = (epoch: number) => [
    ...new Set(roles.flatMap((each) => (each.role === 'leader' && each.epoch === epoch ? each.node : []))),
  ]
  return {
    kind: 'grid',
    axis: inBoth('election', '선거'),
    columns: epochs.map((epoch) => inBoth(`epoch ${epoch}`, `에포크 ${epoch}`)),
    rows: voters.map((node) => {
      const { role = '', epoch = 0 } = roles.findLast((each) => each.node === node) ?? {}
      const isDown = recording.pictureAt(atUs).nodes.get(node) === 'down'
      return {
        name: controllerName(node),
        ...roleOf(isDown ? 'down' : role, epoch),
        linesMin: 2,
        tiles: epochs.map((each) => {
          const cast = ballots.filter((ballot) => ballot.epoch === each)
          return tileOf(node, cast, winnersOf(each), voters)
        }),
      }
    }),
  }
}

/** A vote has the colour of its candidate. Two votes of one voter, or two winners, are marked. */
function tileOf(
  node: number,
  ballots: readonly Ballot[],
  winners: readonly number[],
  voters: readonly number[],
): Tile | null {
  const candidatesOf = (isGranted: boolean) => [
    ...new Set(ballots.flatMap((each) => (each.node === node && each.isGranted === isGranted ? each.candidateId : []))),
  ]
  const granted = candidatesOf(true)
  const refused = candidatesOf(false).filter((id) => !granted.includes(id))
  const colour = granted.length === 0 ? undefined : voters.indexOf(granted[0]!)
  if (granted.includes(node)) {
    const count = new Set(ballots.flatMap((each) => (each.candidateId === node && each.isGranted ? each.node : [])))
      .size
    const tally = inBoth(`${count} of ${voters.length} votes`, `${voters.length}표 중 ${count}표`)
    if (!winners.includes(node)) return { lines: [inBoth('candidate', '후보'), tally], colour, look: 'hollow' }
    return { lines: [inBoth('WINS', '당선'), tally], colour, tone: winners.length > 1 ? 'bad' : 'leader' }
  }
  const lines: Words[] = []
  if (granted.length > 0) lines.push(inBoth(`votes for ${granted.join(' and ')}`, `${granted.join(', ')}에 투표`))
  if (refused.length > 0) lines.push(inBoth(`refuses ${refused.join(', ')}`, `${refused.join(', ')} 거절`))
  return lines.length === 0 ? null : { lines, colour, look: 'pale', tone: granted.length > 1 ? 'bad' : undefined }
}
