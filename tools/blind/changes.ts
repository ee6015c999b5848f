/**
 * Finds the small changes that a source allows, draws a sample of them, and plants them behind switches.
 *
 * | kind                | change                                                                             |
 * | ------------------- | ---------------------------------------------------------------------------------- |
 * | `negated condition` | a test, a comparison, or one operand of `&&` or `||` has the opposite value        |
 * | `dropped statement` | a call or an assignment is left out, or the `return` or the jump that ends an `if` |
 * | `off by one`        | `<` and `<=` or `>` and `>=` are swapped, or a `+ 1` or `- 1` is left out          |
 *
 * Stryker's instrumenter is not used, because it cannot drop a single statement or a `+ 1`, and because its switches
 * record that a place was executed, not that the change would have made a difference there.
 */

import { createHash } from 'node:crypto'
import ts from 'typescript'
import { partOf, type Source } from './build.ts'
import { isCondition } from './conditions.ts'
import { isDiagnostic } from './diagnostics.ts'
import { around, type Edit, edited } from './edits.ts'

export interface Change {
  /** Stays the same if other code in the file changes. */
  readonly id: string
  readonly kind: 'negated condition' | 'dropped statement' | 'off by one'
  readonly path: string
  readonly line: number
  /** The affected lines without and with the change. */
  readonly before: string
  readonly after: string
}

export interface Site extends Change {
  /** The edits that put the change behind the switch with this number. */
  readonly plant: (index: number) => readonly Edit[]
}

interface Candidate {
  readonly kind: Change['kind']
  readonly node: ts.Node
  readonly replacement: string
  readonly plant: Site['plant']
}

const OTHER_BOUNDARY: Readonly<Record<string, string>> = { '<': '<=', '<=': '<', '>': '>=', '>=': '>' }

/** Every possible change of a source, outer ones first. Code that runs when the module loads has none. */
export function sitesIn({ path, text }: Source): readonly Site[] {
  const file = ts.createSourceFile(path, text, ts.ScriptTarget.ES2023, true)
  const sites: Site[] = []
  const occurrences = new Map<string, number>()
  const visit = (node: ts.Node, scope: string | undefined): void => {
    if (ts.isTypeNode(node) || isDiagnostic(node)) return
    for (const { kind, node: target, replacement, plant } of scope === undefined ? [] : candidatesAt(node)) {
      const start = target.getStart()
      const end = target.end
      const prefix = text.slice(text.lastIndexOf('\n', start) + 1, start)
      const suffix = text.slice(end).split('\n', 1)[0]
      const key = [path.split('/').at(-1), scope, kind, target.getText().replace(/\s+/g, '')].join(' ')
      occurrences.set(key, (occurrences.get(key) ?? 0) + 1)
      sites.push({
        id: digest(`${path.split('/').slice(2, -1).join('/')} ${key} ${occurrences.get(key)}`).slice(0, 10),
        kind,
        path,
        line: file.getLineAndCharacterOfPosition(start).line + 1,
        before: (prefix + target.getText() + suffix).trim(),
        after: (prefix + replacement + suffix).trim(),
        plant,
      })
    }
    const isScope = ts.isFunctionLike(node) || ts.isClassLike(node)
    node.forEachChild((child) => visit(child, isScope ? `${scope ?? ''}.${node.name?.getText() ?? ''}` : scope))
  }
  visit(file, undefined)
  return sites
}

/**
 * A sample without repetition, in the order of `sites`. Half of it is uniform, and the folders take turns for the other half, so
 * that a small folder gets a figure too. A larger sample of the same seed contains a smaller one.
 */
export function sampleOf(sites: readonly Site[], seed: number, size: number): readonly Site[] {
  const ranked = sites.map((site) => ({ site, rank: digest(`${seed} ${site.id}`) }))
  ranked.sort((a, b) => (a.rank < b.rank ? -1 : 1))
  const uniform = ranked.map(({ site }) => site)
  const parts = [...new Set(sites.map(({ path }) => partOf(path)))]
  const drawn = new Set<Site>()
  for (let turn = 0; drawn.size < Math.min(size, sites.length); turn++) {
    const part = turn % 2 === 0 ? undefined : parts[(turn >> 1) % parts.length]
    const next = uniform.find((site) => !drawn.has(site) && (part === undefined || partOf(site.path) === part))
    if (next !== undefined) drawn.add(next)
  }
  return sites.filter((site) => drawn.has(site))
}

/** Plants those changes of the sample that are in this source. A change's switch is its index in the sample. */
export function planted({ path, text }: Source, sample: readonly Site[]): Source {
  const plants = sample.flatMap((site, index) => (site.path === path ? [site.plant(index)] : []))
  return { path, text: edited(text, plants) }
}

function* candidatesAt(node: ts.Node): Generator<Candidate> {
  if (isDroppable(node)) {
    const plant = (index: number) => around(node, `{ if (!plantedSwitches.isOn(${index})) { `, ' } }')
    yield { kind: 'dropped statement', node, replacement: '{}', plant }
  }
  if (isCondition(node)) {
    const plant = (index: number) => around(node, `plantedSwitches.negate(${index}, `, ')')
    yield { kind: 'negated condition', node, replacement: `!(${node.getText()})`, plant }
  }
  if (!ts.isBinaryExpression(node)) return
  const { left, operatorToken, right } = node
  const operator = operatorToken.getText()
  if (operator in OTHER_BOUNDARY) {
    const replacement = `${left.getText()} ${OTHER_BOUNDARY[operator]} ${right.getText()}`
    const between = { start: operatorToken.getStart(), end: operatorToken.end, text: `, '${operator}', ` }
    const plant = (index: number) => around(node, `plantedSwitches.compare(${index}, `, ')').toSpliced(1, 0, between)
    yield { kind: 'off by one', node, replacement, plant }
  }
  if ((operator === '+' || operator === '-') && right.getText() === '1') {
    const plant = (index: number) => around(right, `(plantedSwitches.isOn(${index}) ? 0 : `, ')')
    yield { kind: 'off by one', node, replacement: left.getText(), plant }
  }
}

function isDroppable(node: ts.Node): boolean {
  if (ts.isExpressionStatement(node)) return !node.getText().startsWith('super(')
  if (!ts.isReturnStatement(node) && !ts.isBreakOrContinueStatement(node) && !ts.isThrowStatement(node)) return false
  const branch = ts.isBlock(node.parent) ? node.parent : node
  return ts.isIfStatement(branch.parent) && branch.parent.elseStatement === undefined
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
