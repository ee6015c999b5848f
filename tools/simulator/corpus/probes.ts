/**
 * Adds counters to a compiled module, without changing what it does. They are in the global array `probeCounts`.
 *
 * | place                                      | counters                                |
 * | ------------------------------------------ | --------------------------------------- |
 * | a function, a `catch` or a `case`          | entered                                 |
 * | a condition, or the result of `delete()`   | true, false                             |
 * | `<`, `<=`, `>`, `>=`, `Math.min` and `max` | the left side is less, equal or greater |
 * | the left side of `??` or `?.`              | present, absent                         |
 * | an assignment to a field                   | changes it, does not                    |
 *
 * V8's block coverage would miss boundaries and most operands, and it makes a run twice as slow.
 */

import ts from 'typescript'
import { isCondition } from '../../blind/conditions.ts'
import { around, type Edit, edited } from '../../blind/edits.ts'

/** Each module has its own copy, so that the engine specialises it for the module's types. */
const RUNTIME = `const $counts = globalThis.probeCounts;
function $test(at, value) { $counts[value ? at : at + 1]++; return value }
function $present(at, value) { $counts[value === undefined || value === null ? at + 1 : at]++; return value }
function $assign(at, old, value) { $counts[old === value ? at + 1 : at]++; return value }
function $order(at, a, b) { const sign = a < b ? -1 : a > b ? 1 : a <= b ? 0 : NaN; if (sign === sign) $counts[at + 1 + sign]++; return sign }
function $choose(at, choose, a, b) { $order(at, a, b); return choose(a, b) }
`

interface Probe {
  readonly outcomes: readonly string[]
  /** `at` is the index of the first outcome's counter. */
  readonly edits: (at: number) => readonly Edit[]
}

const ORDERS = ['less', 'equal', 'greater']

/** Returns the module with counters from index `first` on, and a description of each counter. */
export function withProbes(text: string, first: number): { readonly code: string; readonly counters: string[] } {
  const counters: string[] = []
  const groups: (readonly Edit[])[] = []
  const visit = (node: ts.Node): void => {
    for (const { outcomes, edits } of [...entryProbes(node), ...valueProbes(node)]) {
      groups.push(edits(first + counters.length))
      const start = node.getText().slice(0, 100).replace(/\s+/g, ' ')
      counters.push(...outcomes.map((outcome) => `${outcome}: ${start}`))
    }
    node.forEachChild(visit)
  }
  visit(ts.createSourceFile('module.js', text, ts.ScriptTarget.ES2023, true))
  return { code: RUNTIME + edited(text, groups), counters }
}

function* entryProbes(node: ts.Node): Generator<Probe> {
  if (ts.isSourceFile(node)) return
  const { parent } = node
  const outcomes = ['entered']
  if (ts.isArrowFunction(parent) && parent.body === node && !ts.isBlock(node)) {
    yield { outcomes, edits: (at) => around(node, `($counts[${at}]++, `, ')') }
  }
  const isBody = ts.isBlock(parent) && (ts.isFunctionLike(parent.parent) || ts.isCatchClause(parent.parent))
  if ((isBody || ts.isCaseOrDefaultClause(parent)) && parent.statements[0] === node) {
    yield { outcomes, edits: (at) => around(node, `$counts[${at}]++; `, '') }
  }
}

function* valueProbes(node: ts.Node): Generator<Probe> {
  if (!ts.isExpression(node)) return
  if (mayBeAbsent(node))
    yield { outcomes: ['present', 'absent'], edits: (at) => around(node, ` $present(${at}, `, ')') }
  if (ts.isBinaryExpression(node)) {
    const { left, operatorToken, right } = node
    const operator = operatorToken.getText()
    if (/^[<>]=?$/.test(operator)) {
      const comma = { start: operatorToken.getStart(), end: operatorToken.end, text: ',' }
      yield {
        outcomes: ORDERS,
        edits: (at) => around(node, ` $order(${at}, `, `) ${operator} 0`).toSpliced(1, 0, comma),
      }
      return
    }
    if (operator === '=' && /^\w+(\.#?\w+)+$/.test(left.getText())) {
      yield { outcomes: ['changes', 'keeps'], edits: (at) => around(right, `$assign(${at}, ${left.getText()}, `, ')') }
    }
  }
  if (isCondition(node) || isDeletion(node)) {
    yield { outcomes: ['true', 'false'], edits: (at) => around(node, ` $test(${at}, `, ')') }
  }
  if (isChoiceOfTwo(node)) {
    const comma = { start: node.expression.end, end: node.arguments.pos, text: ', ' }
    yield { outcomes: ORDERS, edits: (at) => around(node, `$choose(${at}, `, '').toSpliced(1, 0, comma) }
  }
}

/** The callee of `object.method?.()` is left out, because wrapping it would lose `this`. */
function mayBeAbsent(node: ts.Node): boolean {
  const { parent } = node
  if (ts.isPropertyAccessExpression(parent)) return parent.expression === node && parent.questionDotToken !== undefined
  return ts.isBinaryExpression(parent) && parent.left === node && parent.operatorToken.getText() === '??'
}

function isDeletion(node: ts.Node): boolean {
  return (
    ts.isCallExpression(node) && ts.isExpressionStatement(node.parent) && node.expression.getText().endsWith('.delete')
  )
}

function isChoiceOfTwo(node: ts.Node): node is ts.CallExpression {
  if (!ts.isCallExpression(node) || !/^Math\.(min|max)$/.test(node.expression.getText())) return false
  return node.arguments.length === 2 && !node.arguments.some(ts.isSpreadElement)
}
