/** The commands of README.md and of the pages under `docs/`, as they stand there. */

import { readdirSync, readFileSync } from 'node:fs'

/** A line of a block of shell, without its comment; what came before it in its block may have set variables. */
export interface ReadmeCommand {
  readonly line: string
  /** Assignments of the block above it: `V=… C=…`. */
  readonly variables: readonly string[]
}

const root = new URL('../../../', import.meta.url)
const pages = readdirSync(new URL('docs/', root), { recursive: true, encoding: 'utf8' }).filter((name) =>
  name.endsWith('.md'),
)

/** The commands of `console` blocks that need no files or servers of the reader's. Tutorials have their own tests. */
const SELF_CONTAINED =
  /(?<=^\$ )npx --no-install samsa (bench$|lab --out |chaos --(seeds|mutant|workload) |chaos --app examples\/payments).*/gm

/** Every line of every block of shell, and the self-contained commands; once if several pages have the same. */
export function readmeCommands(): readonly ReadmeCommand[] {
  const commands = ['README.md', ...pages.sort().map((name) => `docs/${name}`)].flatMap(commandsOf)
  return commands.filter(({ line }, index) => commands.findIndex((other) => other.line === line) === index)
}

/** The rows of a README's table of guarantees, each with the bug that `samsa properties` catches. */
export function readmeGuarantees(page: string): readonly (readonly [guarantee: string, mutant: string])[] {
  const rows = readFileSync(new URL(page, root), 'utf8').matchAll(/^\| `(\w+)` +\|[^|]+\| `([\w-]+)` +\|$/gm)
  return [...rows].map(([, guarantee, mutant]) => [guarantee!, mutant!])
}

function commandsOf(page: string): readonly ReadmeCommand[] {
  const text = readFileSync(new URL(page, root), 'utf8')
  const shown = page.includes('tutorials') ? [] : (text.match(SELF_CONTAINED) ?? [])
  const ofShell = [...text.matchAll(/^```sh\n([\s\S]*?)^```$/gm)].flatMap(([, block]) => {
    const lines = block!
      .replaceAll(/\\\n +/g, '')
      .split('\n')
      .map((line) => line.replace(/\s+#.*$/, '').trim())
      .filter((line) => line !== '')
    const areVariables = (line: string): boolean => /^([A-Z]+=\S+ ?)+$/.test(line)
    const variables = lines.filter(areVariables)
    return lines.filter((line) => !areVariables(line)).map((line) => ({ line, variables }))
  })
  return [...ofShell, ...shown.map((line) => ({ line, variables: [] }))]
}
