/** Indents the compiler's output with tabs instead of four spaces, which makes the package half a megabyte smaller. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import ts from 'typescript'

const dist = new URL('../dist/', import.meta.url)
const INDENT = /^(?: {4})+/gm

for (const path of readdirSync(dist, { recursive: true })) {
  // The bundles have their own layout.
  if (!path.endsWith('.js') || /^(?:command|lab)[/\\]/.test(path)) continue
  const text = readFileSync(new URL(path, dist), 'utf8')
  // An incremental build leaves most files as they are.
  if (text.includes('\n\t')) continue
  const templates = text.includes('`') ? templatesIn(text) : []
  const indented = text.replace(INDENT, (spaces, at) =>
    templates.some(([start, end]) => start < at && at < end) ? spaces : '\t'.repeat(spaces.length / 4),
  )
  if (indented !== text) writeFileSync(new URL(path, dist), indented)
}

/** The ranges of the template literals, in which spaces are content. */
function templatesIn(text) {
  const file = ts.createSourceFile('module.js', text, ts.ScriptTarget.Latest)
  const ranges = []
  const visit = (node) => {
    if (ts.isTemplateLiteral(node)) ranges.push([node.getStart(file), node.end])
    else ts.forEachChild(node, visit)
  }
  visit(file)
  return ranges
}
