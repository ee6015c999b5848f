/** The state of the lesson page and all user actions on it. It draws nothing. */

import type { Host } from '../../sim/loop/host.ts'
import { type Bilingual, inBoth, type Language } from '../bilingual.ts'
import { type StoryEntry, storyOf } from '../explanations/story.ts'
import type { Lesson } from '../lessons/lesson.ts'
import { lessonsAndFreePlay } from '../lessons/table.ts'
import type { RecordedScene } from '../recording/recorded-scene.ts'
import { type Scene, switched } from '../scenes/scene.ts'
import {
  ACTS_MAX,
  type Act,
  type Action,
  endsProcess,
  type Interventions,
  inTimeOrder,
  isActive,
  untouched,
} from '../script/act.ts'
import { tooManyActs } from '../script/script-text.ts'
import { valueAfter } from '../script/settings.ts'
import { type Address, addressOfText, textOfAddress } from '../sharing/address.ts'
import { seedOf } from '../sharing/student.ts'
import { changesIn } from '../tasks/findings.ts'
import { Branches } from './branches.ts'
import { Player } from './player.ts'

/** By then the cluster has something to show. */
const FIRST_MS = 5400

/** How the page shows the lab. None of it changes the run. */
export interface Display {
  readonly language: Language
  readonly taskId: string | undefined
  /** The most recent prediction. */
  readonly answer: number | undefined
  /** The index of the partition whose replicas are shown. */
  readonly partition: number
  /** Why the user's last request was refused. */
  readonly notice: Bilingual | undefined
}

export class Lab {
  readonly player: Player
  readonly host: Host
  readonly build: string
  readonly #onChanged: () => void
  readonly #stories = new WeakMap<RecordedScene, readonly StoryEntry[]>()
  #opened: Pick<Address, 'lesson' | 'student'> & Partial<Address> = { lesson: lessonsAndFreePlay[0]!, student: '' }
  #branches: Branches
  #display: Display

  constructor(host: Host, build: string, language: Language, onChanged: () => void) {
    this.host = host
    this.build = build
    this.#onChanged = onChanged
    this.#display = { language, taskId: undefined, answer: undefined, partition: 0, notice: undefined }
    this.#branches = new Branches(this.lesson.sceneOf(seedOf('')), host, onChanged)
    this.player = new Player(0, onChanged)
  }

  /** The text in the page's language. */
  readonly t = (en: string, ko: string): string => this.say({ en, ko })
  readonly say = (text: Bilingual): string => text[this.#display.language]
  readonly seconds = (us: number): string => `${(us / 1_000_000).toFixed(2)}${this.t(' s', '초')}`

  get lesson(): Lesson {
    return this.#opened.lesson
  }

  get student(): string {
    return this.#opened.student
  }

  get branches(): Branches {
    return this.#branches
  }

  get scene(): Scene {
    return this.#branches.scene
  }

  get done(): Interventions {
    return this.#branches.done
  }

  get display(): Display {
    return this.#display
  }

  /** The cursor, rounded up, so that an act does not undo the event that is shown. */
  get atMs(): number {
    return Math.ceil(this.player.atUs / 1000)
  }

  /** The acts that are in effect at the cursor. */
  get activeActs(): readonly Act[] {
    return this.done.acts.filter((act) => isActive(act, this.atMs))
  }

  get story(): readonly StoryEntry[] {
    const run = this.#branches.shown
    if (run === undefined) return []
    if (!this.#stories.has(run)) this.#stories.set(run, storyOf(run))
    return this.#stories.get(run)!
  }

  /** The build that created the opened scene, if the run had a different hash there. */
  get otherBuild(): string | undefined {
    const { hash, build = '?', done } = this.#opened
    const { complete } = this.#branches
    return hash !== undefined && complete !== undefined && complete.done === done && complete.run.hash !== hash
      ? build
      : undefined
  }

  addressAt(atUs: number): string {
    const { lesson, student, done, build } = this
    const { taskId: task, answer } = this.#display
    const hash = this.#branches.complete?.run.hash
    return textOfAddress({ lesson, student, task, answer, done, atMs: Math.ceil(atUs / 1000), build, hash })
  }

  /** The value of a setting at the cursor, without changes that the cluster refuses. */
  settingOf(target: string, name: string): string {
    const failed = changesIn(this.#branches.shown ?? { steps: [] }, 'act-failed').map(({ act }) => act)
    const acts = this.done.acts.filter((act) => act.atMs <= this.atMs && !failed.includes(act))
    return valueAfter(switched(this.scene, this.done.switches), acts, target, name)
  }

  show(change: Partial<Display>): void {
    this.#display = { ...this.#display, ...change }
    this.#onChanged()
  }

  /** Opens a scene. If the text is not a scene, the page reports that and keeps the current one. */
  open(text: string): void {
    const address = addressOfText(text)
    if (address === undefined) {
      return this.show({
        notice: inBoth(
          'That is no scene of this lab. A scene starts with #lesson= and a lesson’s name.',
          '이 실습의 장면이 아닙니다. 장면은 #lesson=과 레슨 이름으로 시작합니다.',
        ),
      })
    }
    const { lesson, student, ignored } = address
    this.begin(lesson, student, address)
    if (ignored > 0)
      this.show({
        notice: inBoth(
          `Invalid lines left out of this scene: ${ignored}.`,
          `이 장면에서 잘못된 줄 ${ignored}개를 뺐습니다.`,
        ),
      })
  }

  begin(lesson: Lesson, student = this.student, address: Partial<Address> = {}): void {
    const { done = untouched, atMs = FIRST_MS, task: taskId = lesson.tasks[0]?.id, answer } = address
    this.#opened = { ...address, lesson, student }
    this.#display = { ...this.#display, taskId, answer, partition: 0, notice: undefined }
    this.#branches.cancel()
    this.#branches = new Branches(lesson.sceneOf(seedOf(student)), this.host, this.#onChanged)
    void this.#branches.fork(done, atMs)
    this.player.endUs = this.scene.endMs * 1000
    this.player.goTo(atMs * 1000)
    this.player.speed = lesson.speed ?? 1
  }

  /** Goes to the next or the previous lesson, if there is one. */
  turnTo(by: 1 | -1): void {
    const next = lessonsAndFreePlay[lessonsAndFreePlay.indexOf(this.lesson) + by]
    if (next !== undefined) this.begin(next)
  }

  /** Forks the run. */
  change(change: Partial<Interventions>): void {
    const { acts, switches } = { ...this.done, ...change }
    if (acts.length > ACTS_MAX) return this.show({ notice: tooManyActs })
    void this.#branches.fork({ acts: inTimeOrder(acts), switches }, this.atMs)
    if (!this.player.isPlaying) this.player.goTo(this.atMs * 1000)
    this.show({ notice: undefined })
  }

  /** Adds a line to the script. A setting replaces another value for it at the same time. */
  act(action: Action, atMs = this.atMs): void {
    const isReplaced = (act: Act): boolean =>
      act.kind === 'set' &&
      action.kind === 'set' &&
      act.atMs === atMs &&
      act.who === action.who &&
      act.name === action.name
    this.change({ acts: [...this.done.acts.filter((act) => !isReplaced(act)), { ...action, atMs }] })
  }

  /** Ends acts at the cursor. */
  end(ended: readonly Act[]): void {
    const untilMs = Math.max(this.atMs, ...ended.map(({ atMs }) => atMs + 1))
    if (untilMs > this.atMs) this.player.goTo(untilMs * 1000)
    this.change({ acts: this.done.acts.map((act) => (ended.includes(act) ? { ...act, untilMs } : act)) })
  }

  /** The acts that keep a machine's process down at the cursor. */
  holdsOn(who: string): readonly Act[] {
    return this.activeActs.filter((act) => act.who === who && endsProcess(act))
  }

  killOrStart(who: string): void {
    const holds = this.holdsOn(who)
    if (holds.length > 0) this.end(holds)
    else this.act({ kind: 'kill', who })
  }

  /** Moves the cursor to the next or the previous event. */
  step(by: 1 | -1): void {
    const { atUs, endUs } = this.player
    const next =
      by > 0 ? this.story.find((entry) => entry.atUs > atUs) : this.story.findLast((entry) => entry.atUs < atUs)
    this.player.goTo(next?.atUs ?? (by > 0 ? endUs : 0))
  }
}
