/**
 * Finds the functions in a script of `dist`, and names them so that a function has the same id in its module and in every bundle.
 *
 * An id consists of the module, the top-level declaration, and the position among the functions of that declaration.
 */

import { type AnyNode, type Program, parse } from 'acorn'

interface BuiltFunction {
  /** Such as `broker/format`. */
  readonly module: string
  readonly id: string
  readonly start: number
  readonly end: number
}

interface Part {
  readonly module: string | undefined
  readonly node: AnyNode
}

/** `script` is the path below `dist`. The bundler's own functions are left out. */
export function functionsOf(script: string, code: string): readonly BuiltFunction[] {
  const program = parse(code, { ecmaVersion: 'latest', sourceType: script.endsWith('.cjs') ? 'script' : 'module' })
  const counts = new Map<string, number>()
  const parts = script.endsWith('.cjs') ? lazyParts(program) : commentedParts(script, code, program)
  return parts.flatMap(({ module, node }) => {
    if (module === undefined) return []
    // The bundler appends a number to a name that another module also has.
    const owner = `${module}#${nameOf(node).replace(/\d+$/, '')}`
    return functionsIn(node).map(({ start, end }) => {
      counts.set(owner, (counts.get(owner) ?? 0) + 1)
      return { module, id: `${owner}#${counts.get(owner)}`, start, end }
    })
  })
}

/** In a bundle of ES modules, a comment names the module of the code that follows it. */
function commentedParts(script: string, code: string, program: Program): readonly Part[] {
  const comments = [...code.matchAll(/^\/\/ dist\/(.*)\.js$/gm)]
  return program.body.flatMap(declarationsOf).map((node) => ({
    module:
      comments.length === 0 ? script.replace(/\.js$/, '') : comments.findLast(({ index }) => index < node.start)?.[1],
    node,
  }))
}

/** In a CommonJS bundle, the functions of a module precede its `init = __esm({ 'dist/MODULE.js'() { STATEMENTS } })`. */
function lazyParts({ body }: Program): readonly Part[] {
  // The bundle of the commands is one function.
  const wrapper = body.length === 1 ? functionsIn(body[0]!)[0] : undefined
  const statements = wrapper ? bodyOf(wrapper) : body
  const parts: Part[] = []
  let hoisted: AnyNode[] = []
  for (const node of statements.flatMap(declarationsOf)) {
    const initializer = initializerOf(node)
    if (initializer === undefined) {
      if (node.type === 'FunctionDeclaration') hoisted.push(node)
      continue
    }
    const nodes = [...hoisted, ...bodyOf(initializer.value).flatMap(declarationsOf)]
    parts.push(...nodes.map((each) => ({ module: initializer.module, node: each })))
    hoisted = []
  }
  return parts
}

function initializerOf(node: AnyNode): { readonly module: string | undefined; readonly value: AnyNode } | undefined {
  if (node.type !== 'VariableDeclarator' || node.init?.type !== 'CallExpression') return undefined
  const [argument] = node.init.arguments
  const property = argument?.type === 'ObjectExpression' ? argument.properties[0] : undefined
  if (property?.type !== 'Property' || property.key.type !== 'Literal' || !property.method) return undefined
  return { module: /^dist\/(.*)\.js$/.exec(String(property.key.value))?.[1], value: property.value }
}

function bodyOf(node: AnyNode): readonly AnyNode[] {
  return 'params' in node && node.body.type === 'BlockStatement' ? node.body.body : []
}

function declarationsOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'ExportNamedDeclaration') return node.declaration ? declarationsOf(node.declaration) : []
  if (node.type === 'VariableDeclaration') return node.declarations
  if (node.type === 'ExpressionStatement') return declarationsOf(node.expression)
  if (node.type === 'SequenceExpression') return node.expressions
  return [node]
}

function nameOf(node: AnyNode): string {
  const target = node.type === 'AssignmentExpression' ? node.left : 'id' in node ? node.id : undefined
  return target?.type === 'Identifier' ? target.name : ''
}

/** In the order in which they begin. */
function functionsIn(root: AnyNode): readonly AnyNode[] {
  const found: AnyNode[] = []
  const visit = (value: unknown): void => {
    if (typeof value !== 'object' || value === null) return
    if ('params' in value) found.push(value as AnyNode)
    for (const child of Object.values(value)) visit(child)
  }
  visit(root)
  return found.sort((a, b) => a.start - b.start)
}
