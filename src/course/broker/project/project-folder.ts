/** Writes a student's folder for the project from the package's `course/broker`. */

import type { Language } from '../../../lab/bilingual.ts'
import { samsaCommand } from '../../../real/samsa-command.ts'
import { template, translated, writeMissing } from '../../folder/course-folder.ts'
import { stages } from '../stages/table.ts'
import { PROJECT_FILE } from './project-file.ts'

interface Setup {
  /** A file of `course/broker`. */
  readonly starter?: string
  readonly build?: string
  readonly run: string
  /** What the language's tools need, by file name. */
  readonly files?: Readonly<Record<string, string>>
}

const typescript: Setup = {
  starter: 'broker.ts',
  run: 'node broker.ts',
  // Node runs a file with imports as a module only if no package.json above it says otherwise.
  files: { 'package.json': '{ "private": true, "type": "module" }\n' },
}
const python: Setup = { starter: 'broker.py', run: `${process.platform === 'win32' ? 'py' : 'python3'} broker.py` }

const setups: ReadonlyMap<string, Setup> = new Map(
  Object.entries({
    typescript,
    ts: typescript,
    python,
    py: python,
    go: { build: 'go build', run: './broker', files: { 'go.mod': 'module broker\n\ngo 1.22\n' } },
    java: { build: 'javac -encoding UTF-8 Broker.java', run: 'java Broker' },
    rust: { build: 'rustc -O --edition 2021 broker.rs', run: './broker' },
  }),
)

/** Takes the name of any programming language. An unknown one gets commands that the student must adapt. */
export function setupOf(name: string): Setup {
  return setups.get(name.toLowerCase()) ?? { build: 'make', run: './broker' }
}

/** Writes the files that are missing, and never replaces one. Returns the number of files that were there already. */
export function writeProject(folder: string, setup: Setup, language: Language): number {
  const { starter, build, run } = setup
  const pages = ['README', ...stages.map(({ handout }) => `handouts/${handout}`)]
  const files = new Map([
    [PROJECT_FILE, `${JSON.stringify({ language, build, run }, null, 2)}\n`],
    ...Object.entries(setup.files ?? {}),
    // In a folder of the package, the Korean pages link to each other.
    ...pages.map(
      (page) =>
        [
          `${page}.md`,
          translated(`broker/${page}`, language, samsaCommand(folder)).replaceAll('.ko.md)', '.md)'),
        ] as const,
    ),
  ])
  if (starter !== undefined) files.set(starter, template(`broker/${starter}`))
  return writeMissing(folder, files)
}
