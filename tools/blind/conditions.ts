/** Recognises the conditions in a syntax tree. */

import ts from 'typescript'

const { SyntaxKind } = ts

/** Whether the node is a condition that is not made of smaller ones. */
export function isCondition(node: ts.Node): boolean {
  if (!ts.isExpression(node) || node.kind === SyntaxKind.TrueKeyword || operandsOf(node).length > 0) return false
  if (ts.isBinaryExpression(node) && /^([<>]=?|[!=]==)$/.test(node.operatorToken.getText())) return true
  return isTested(node)
}

/** Whether only the truth of the node's value matters. */
function isTested(node: ts.Node): boolean {
  const { parent } = node
  if (ts.isIfStatement(parent) || ts.isWhileStatement(parent) || ts.isDoStatement(parent))
    return parent.expression === node
  if (ts.isConditionalExpression(parent) || ts.isForStatement(parent)) return parent.condition === node
  if (ts.isParenthesizedExpression(parent)) return isTested(parent)
  if (!operandsOf(parent).includes(node)) return false
  // In `name || fallback` and `isKnown && value` the operands may be values.
  if (!ts.isBinaryExpression(parent) || isTested(parent)) return true
  return parent.left === node && parent.operatorToken.kind === SyntaxKind.AmpersandAmpersandToken
}

/** The operands of `&&`, `||`, `!` and parentheses. */
function operandsOf(node: ts.Node): readonly ts.Node[] {
  if (ts.isParenthesizedExpression(node)) return [node.expression]
  if (ts.isPrefixUnaryExpression(node)) return node.operator === SyntaxKind.ExclamationToken ? [node.operand] : []
  return ts.isBinaryExpression(node) && /^(&&|\|\|)$/.test(node.operatorToken.getText()) ? [node.left, node.right] : []
}
