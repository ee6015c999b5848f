/**
 * The guides for running brokers print what they show. Unlike a tutorial, such a guide starts servers: their output is compared
 * up to the line `ready`, and they run until the end of the page. Ports are free ones.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { ended, isInstalled, output, started } from '../support/processes/commands.ts'
import { freePort } from '../support/processes/free-port.ts'
import { pathOf } from '../support/source-tree.ts'
import { GUIDES, stepsOfGuide } from './guide-steps.ts'
import { expectShown } from './tutorials/expect-shown.ts'
import { emptyFolder } from './tutorials/follow.ts'

const SAMSA = 'npx --no-install samsa'
const PORT = /(?<=127\.0\.0\.1:|-port )[1-9]\d+/g

test.for(GUIDES)('$page', async ({ page, needsBroker }, { skip }) => {
  const steps = stepsOfGuide(page)
  expect(steps.some((step) => step.kind === 'run' && step.shown.trim() !== '')).toBe(true)
  const reader = new Reader()
  if (needsBroker) await reader.run(`${SAMSA} up --port 9092`)
  let lacksKcat = false
  for (const step of steps) {
    if (step.kind === 'write') await reader.save(step.path, step.text)
    else if (step.kind !== 'run') throw new Error(`A guide cannot have a step of the kind ${step.kind}.`)
    else if (step.command.startsWith('kcat') && !isInstalled('kcat')) lacksKcat = true
    else expectShown(`$ ${step.command}`, step.shown, await reader.run(step.command), [PORT])
  }
  skip(lacksKcat, 'kcat is not installed')
})

/** The folder and the ports of one page. */
class Reader {
  readonly #folder = emptyFolder()
  readonly #ports = new Map<string, number>()

  async save(name: string, text: string): Promise<void> {
    writeFileSync(join(this.#folder, name), await this.#onFreePorts(text))
  }

  /** Returns the output of both streams. @throws if the command fails */
  async run(command: string): Promise<string> {
    const samsa = `"${process.execPath}" "${pathOf('bin/samsa.js')}"`
    const line = (await this.#onFreePorts(withAddress(command))).replaceAll(SAMSA, samsa)
    const bash = (script: string) => ['-c', `exec 2>&1; cd "$1" && ${script}`, 'bash', this.#folder]
    if (!/samsa (up|registry) /.test(command)) return output('bash', bash(line))
    let said = ''
    await started('bash', bash(`exec ${line}`), /^ready .*\n/m, (child) => {
      child.stdout!.on('data', (chunk: Buffer) => (said += chunk.toString()))
      onTestFinished(() => ended(child, 'SIGTERM'))
    })
    return said.replace(/^(ready .*)[\s\S]*/m, '$1')
  }

  async #onFreePorts(text: string): Promise<string> {
    for (const port of text.match(PORT) ?? []) if (!this.#ports.has(port)) this.#ports.set(port, await freePort())
    return text.replaceAll(PORT, (port) => String(this.#ports.get(port)))
  }
}

/** Spells out a client's default address, so that it can be replaced. A local cluster finds its own ports. */
function withAddress(command: string): string {
  if (command.includes('--brokers')) return `${command} --port 0`
  const usesDefault = /samsa (produce|consume|topics|groups|transactions)\b(?!.*--bootstrap)/.test(command)
  return usesDefault ? `${command} --bootstrap 127.0.0.1:9092` : command
}
