/**
 * Follows a tutorial as its reader would: `await follow(tutorial('service.md'), { folder: await folderWithPackage() })`.
 * Each code block is a step. An HTML comment on a line above the block, which the reader does not see, marks its kind:
 *
 *   (no mark)             a `console` block: each `$ ` line runs in bash, and must exit with 0. `cd` and exported variables last.
 *   <!-- exit: 10 -->     the same, but the block's last command must exit with this code
 *   <!-- file: PATH -->   the reader saves the block. A `diff` block edits the file: its old lines must occur exactly once.
 *   <!-- shows: PATH -->  the block quotes a file, and is compared like output
 *   <!-- skip: REASON --> the block is not followed
 *
 * The lines below a command are its whole output, from both streams. A line `…` stands for any lines, and `…` within a line for any
 * text. Blank lines and the width of spaces do not count. Nothing else may differ, except what `varying` names. If a command
 * shows no output, only its exit code is checked. Commands must end by themselves. With `-u`, an output that differs is rewritten.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type CommandOutcome, run } from '../../support/processes/commands.ts'
import { newFolder, pack, root, env as userEnv } from '../../support/processes/packed.ts'
import { expectShown } from './expect-shown.ts'
import { mismatchOf } from './shown-output.ts'
import { type Step, stepsOf } from './steps.ts'

export interface FollowOptions {
  /** Where the reader starts. */
  readonly folder: string
  /** Global patterns for times, ports and measured figures, such as `/(?<=passed in )\d+ s/g`. They see single spaces. */
  readonly varying?: readonly RegExp[]
  /** Returns the command to run in place of the page's, for example `linkingPackages`. */
  readonly instead?: (command: string) => string
}

const COMMAND_MS_MAX = 840_000
const env = {
  NO_COLOR: '1',
  NODE_EXTRA_CA_CERTS: userEnv.NODE_EXTRA_CA_CERTS ?? '',
  npm_config_audit: 'false',
  npm_config_prefer_offline: 'true',
  npm_config_update_notifier: 'false',
}
/** The variables that npm, vitest and CI have set for this test. */
const NOT_THE_READERS = Object.keys(process.env).filter(
  (name) => !(name in env) && (!(name in userEnv) || /^(CI$|GITHUB_|VITEST|FORCE_COLOR$)/.test(name)),
)

/** Takes every step of the page. @throws at the first one that does not go as shown, with the real output. */
export async function follow(page: string, { folder, varying = [], instead = String }: FollowOptions): Promise<void> {
  const steps = stepsOf(page)
  if (steps.length === 0) throw new Error('The page has no steps.')
  const terminal = new Terminal(folder)
  for (const step of steps) {
    if (step.kind === 'run') {
      const { code, stdout } = await terminal.run(instead(step.command))
      if (code !== step.exitCode)
        throw new Error(`${step.command}\nexits with ${code}, not ${step.exitCode}:\n${stdout}`)
      if (step.shown.trim() !== '') expectShown(`$ ${step.command}`, step.shown, stdout, varying)
    } else if (step.kind === 'read') {
      const text = readFileSync(terminal.pathOf(step.path), 'utf8')
      const mismatch = mismatchOf(step.shown, text, varying)
      if (mismatch !== undefined) throw new Error(`${step.path}\n${mismatch}\n\n${text}`)
    } else save(terminal.pathOf(step.path), step)
  }
}

/** The text of a tutorial. */
export function tutorial(name: string): string {
  return readFileSync(join(root, 'docs', 'tutorials', name), 'utf8')
}

/** A folder that is removed after the test. */
export function emptyFolder(): string {
  const { folder, remove } = newFolder()
  onTestFinished(remove)
  return folder
}

/** Such a folder with only the tarball of `npm pack` in it. Installing that needs a registry. */
export async function folderWithPackage(): Promise<string> {
  const folder = emptyFolder()
  await pack(folder)
  return folder
}

/** For a quick test in an `emptyFolder`: replaces `npm install` by links to this repository and to its kafkajs. */
export function linkingPackages(command: string): string {
  if (!command.startsWith('npm install ')) return command
  return `mkdir -p node_modules/.bin && ln -sfn "${root}" node_modules/samsa &&
    ln -sf "${root}node_modules/kafkajs" node_modules && ln -sf ../samsa/bin/samsa.js node_modules/.bin/samsa`
}

function save(path: string, step: Extract<Step, { kind: 'write' | 'edit' }>): void {
  mkdirSync(dirname(path), { recursive: true })
  if (step.kind === 'write') writeFileSync(path, step.text)
  else {
    const parts = `\n${readFileSync(path, 'utf8')}`.split(`\n${step.before}`)
    if (parts.length !== 2) throw new Error(`${step.path} has these lines ${parts.length - 1} times:\n${step.before}`)
    writeFileSync(path, parts.join(`\n${step.after}`).slice(1))
  }
}

/** Runs each command in a new shell, with the folder and the variables that the one before has left. */
class Terminal {
  readonly #state = emptyFolder()
  #folder: string

  constructor(folder: string) {
    this.#folder = folder
    writeFileSync(join(this.#state, 'variables'), '')
  }

  pathOf(name: string): string {
    return join(this.#folder, name)
  }

  async run(command: string): Promise<CommandOutcome> {
    const script = `exec 2>&1; unset ${NOT_THE_READERS.join(' ')}; . "$1/variables"
      trap 'export -p >"$1/variables"; printf %s "$PWD" >"$1/folder"' EXIT
      ${command}`
    const options = { cwd: this.#folder, env, timeoutMs: COMMAND_MS_MAX }
    const outcome = await run('bash', ['-c', script, 'bash', this.#state], options)
    if (outcome.code !== null) this.#folder = readFileSync(join(this.#state, 'folder'), 'utf8')
    return outcome
  }
}
