/** The settings of a finding of `samsa what-if`, as a form in which they can be changed. */

import type { Question } from '../../../sim/plan/what-if.ts'
import { gapsOf } from '../../../what-if/notes.ts'
import { type Part, partWords, WhatIfError, type WhatIfSetup } from '../../../what-if/options.ts'
import { changeWords, warningLines } from '../../../what-if/report/words.ts'
import { candidatesFor, changed } from '../../../what-if/search/changes.ts'
import { setupOf } from '../../../what-if/setup.ts'
import { messageOf } from '../../../world/message-of.ts'
import { button, element, elementOf } from '../elements.ts'

const PARTS: readonly Part[] = ['settings', 'topicSettings', 'producer', 'consumer']
const NUMBERS = [
  ['replicas', 'replicas'],
  ['workMs', 'ms for each record'],
] as const

export class SettingsForm {
  readonly #found: WhatIfSetup
  readonly #question: Question | undefined
  /** The fields as they are for `#found`. */
  readonly #original: string
  readonly #run: (setup: WhatIfSetup) => Promise<void>
  readonly #texts = PARTS.map((part) =>
    element('textarea', { name: part, rows: 2, spellcheck: false, placeholder: 'KEY=VALUE' }),
  )
  readonly #numbers = NUMBERS.map(([name]) => element('input', { name, type: 'number', min: '1', required: true }))

  /** `run` shows the incident with a setup, which is `found` itself if nothing is changed. It may reject with a `WhatIfError`. */
  constructor(found: WhatIfSetup, question: Question | undefined, run: (setup: WhatIfSetup) => Promise<void>) {
    this.#found = found
    this.#question = question
    this.#run = run
    elementOf('settings-fields').replaceChildren(
      ...PARTS.map((part, at) => element('label', {}, partWords[part], this.#texts[at]!)),
      ...NUMBERS.map(([, words], at) => element('label', {}, words, this.#numbers[at]!)),
    )
    elementOf('settings-form').addEventListener('submit', (event) => {
      event.preventDefault()
      void this.#try(() => this.#typed())
    })
    elementOf('settings-reset').addEventListener('click', () => void this.#try(() => found))
    elementOf('settings').hidden = false
    this.#fill(found)
    this.#original = this.#contents
  }

  get #contents(): string {
    return JSON.stringify([...this.#texts, ...this.#numbers].map(({ value }) => value.trim()))
  }

  #fill(given: WhatIfSetup): void {
    const setup = setupOf(given)
    for (const [at, part] of PARTS.entries())
      this.#texts[at]!.value = Object.entries(given[part] ?? {})
        .map(([name, value]) => `${name}=${value}`)
        .join('\n')
    for (const text of this.#texts) text.rows = Math.max(2, text.value.split('\n').length)
    for (const [at, [name]] of NUMBERS.entries()) this.#numbers[at]!.value = String(setup.shape[name])
    const suggestions = candidatesFor(setup)
      .filter(({ helps }) => this.#question !== undefined && helps.includes(this.#question))
      .map(({ changes }) =>
        button(`Try ${changeWords(changes)}`, () => void this.#try(() => changed(this.#typed(), changes))),
      )
    elementOf('suggestions').replaceChildren(...suggestions)
    elementOf('settings-status').textContent = warningLines({
      gaps: gapsOf(setup),
      tried: [],
      scope: {},
      caveats: setup.caveats,
    }).join(' ')
  }

  /** @throws {WhatIfError} */
  #typed(): WhatIfSetup {
    if (this.#contents === this.#original) return this.#found
    const [replicas, workMs] = this.#numbers.map(({ value }) => Number(value)) as [number, number]
    const isResized = replicas !== setupOf(this.#found).shape.replicas
    const resize = { part: 'topic', name: 'replicas', value: String(replicas) } as const
    const { replicaRacks, ...found } = changed(this.#found, isResized ? [resize] : [])
    return {
      ...found,
      ...(replicaRacks !== undefined && { replicaRacks: Math.min(replicaRacks, replicas) }),
      ...Object.fromEntries(PARTS.map((part, at) => [part, settingsIn(this.#texts[at]!.value)])),
      replicas,
      workMs,
    }
  }

  async #try(setupToTry: () => WhatIfSetup): Promise<void> {
    const controls = elementOf<HTMLFieldSetElement>('settings-controls')
    const status = elementOf('settings-status')
    controls.disabled = true
    status.textContent = 'The brokers are running …'
    try {
      const setup = setupToTry()
      await this.#run(setup)
      this.#fill(setup)
    } catch (error) {
      status.textContent = `Not run: ${messageOf(error)}`
    } finally {
      controls.disabled = false
    }
  }
}

function settingsIn(text: string): Readonly<Record<string, string>> {
  const lines = text.split('\n').filter((line) => line.trim() !== '')
  return Object.fromEntries(
    lines.map((line) => {
      const at = line.indexOf('=')
      if (at < 1) throw new WhatIfError(`"${line}" is not KEY=VALUE`)
      return [line.slice(0, at).trim(), line.slice(at + 1)]
    }),
  )
}
