/** The entry point of the page that plays the run that is stored in it. It opens at the end, where the damage shows. */

import { inBoth } from '../../bilingual.ts'
import { restoredRun } from '../../motion/film/stored-run.ts'
import { elementOf } from '../elements.ts'
import { ClusterPicture } from '../picture/cluster-picture.ts'
import { Player } from '../player.ts'

const { subject, commentary } = restoredRun(elementOf('run').textContent)
const { language, title, finding, causeUs, story } = commentary
const [headline = '', ...details] = finding.split('\n')
const secondsOf = (us: number): string => `${(us / 1e6).toFixed(2)} s`

const picture = new ClusterPicture(elementOf('picture'))
const player = new Player(subject.endUs, draw)
const seek = elementOf<HTMLInputElement>('seek')
const lines = story.map(({ atUs, what }) => {
  const button = Object.assign(document.createElement('button'), {
    className: 'link',
    onclick: () => player.goTo(atUs),
  })
  button.append(Object.assign(document.createElement('time'), { textContent: secondsOf(atUs) }), what)
  const line = document.createElement('li')
  line.append(button)
  return line
})

document.documentElement.lang = language
document.title = title
elementOf('title').textContent = title
elementOf('finding').textContent = headline
elementOf('story').append(...lines)
Object.assign(elementOf('details'), { textContent: details.join('\n'), hidden: details.length === 0 })
Object.assign(elementOf('cause'), {
  textContent: inBoth('Go to this moment', '이 순간으로 이동')[language],
  hidden: causeUs === undefined,
  onclick: () => player.goTo(causeUs ?? 0),
})
Object.assign(seek, {
  max: subject.endUs,
  ariaLabel: inBoth('Virtual time', '가상 시간')[language],
  oninput: () => player.goTo(Number(seek.value)),
})
elementOf('play').addEventListener('click', () => player.toggle())
document.addEventListener('keydown', (event) => {
  const by = { ArrowLeft: -100_000, ArrowRight: 100_000 }[event.key]
  if (by !== undefined) player.goTo(player.atUs + by)
  else if (event.key === ' ' && !(event.target instanceof HTMLButtonElement)) player.toggle()
  else return
  event.preventDefault()
})
player.pace = (atUs, elapsedUs) => picture.advance(atUs, elapsedUs)
player.goTo(subject.endUs)

function draw(): void {
  const { atUs, isPlaying } = player
  seek.value = String(Math.round(atUs))
  elementOf('time').textContent = secondsOf(atUs)
  elementOf('play').textContent = (isPlaying ? inBoth('Pause', '일시 정지') : inBoth('Play', '재생'))[language]
  picture.draw(subject, atUs, { language })
  const latest = story.findLastIndex((entry) => entry.atUs <= atUs)
  for (const [index, line] of lines.entries()) line.classList.toggle('future', index > latest)
  const list = elementOf('story')
  list.scrollTop = (lines[latest]?.offsetTop ?? 0) - list.clientHeight / 2
}
