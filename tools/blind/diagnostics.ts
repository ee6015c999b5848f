/**
 * Recognises code that only checks or describes the broker: assertions, `check()` methods, trace events, log lines and
 * the texts of messages. A change there is not a bug that the simulator should find.
 */

import ts from 'typescript'

const DIAGNOSTIC_FILE = /(-lines|-reporter|-check|\/check-[\w-]+|\/trace|\/traced-connections)\.ts$/
const DIAGNOSTIC_FUNCTION = /^#?(traceRole|traced|warn\w*|say\w*|whyDeleted)$/
const DIAGNOSTIC_CALLS = [
  /^(assert|reported)\(/,
  /^[\w.#]*(trace\??\.(emit|startCall)|traceEnd\?\.|schedule\.end)\(/,
  /^[\w.#?]*(observer|reporter|lines|complaints)\??\.(tell|enter|report|info|warn|error|written)\(/i,
  /^[\w.#?]*\b(check\(\)|checkIfEnabled\(|traceRole\(|warn\w*\()/,
]
const DIAGNOSTIC_FLAG = /\.(watching|checksState)\b|^checksState\b/

/** Whether the node and all that it contains is diagnostic. */
export function isDiagnostic(node: ts.Node): boolean {
  if (ts.isSourceFile(node)) return DIAGNOSTIC_FILE.test(node.fileName)
  if (ts.isFunctionDeclaration(node) || ts.isMethodDeclaration(node)) {
    const name = node.name?.getText() ?? ''
    // Other functions of this name validate input, or notify operations that wait.
    const isCheck =
      /^#?check/.test(name) &&
      node.type?.getText() === 'void' &&
      /\bassert\(|\.#?check(BetweenEvents|Stopped)?(\?\.)?\(/.test(node.getText())
    return isCheck || DIAGNOSTIC_FUNCTION.test(name) || onlyDiagnoses(node.body)
  }
  if (ts.isCallExpression(node)) return DIAGNOSTIC_CALLS.some((call) => call.test(node.getText()))
  if (ts.isNewExpression(node)) return node.expression.getText().endsWith('Error')
  return isMessage(node) || onlyDiagnoses(node)
}

function onlyDiagnoses(node: ts.Node | undefined): boolean {
  if (node === undefined) return false
  if (ts.isExpressionStatement(node)) return ts.isCallExpression(node.expression) && isDiagnostic(node.expression)
  if (ts.isIterationStatement(node, false)) return onlyDiagnoses(node.statement)
  if (ts.isIfStatement(node)) {
    const isOtherwiseDiagnostic = node.elseStatement === undefined || onlyDiagnoses(node.elseStatement)
    return (
      isOtherwiseDiagnostic && (DIAGNOSTIC_FLAG.test(node.expression.getText()) || onlyDiagnoses(node.thenStatement))
    )
  }
  if (!ts.isBlock(node)) return false
  const statements = node.statements.filter((statement) => !ts.isVariableStatement(statement))
  return statements.length > 0 && statements.every(onlyDiagnoses)
}

/** A string with words in it, or a choice between such strings. File names and keys have no words with spaces. */
function isMessage(node: ts.Node): boolean {
  if (ts.isConditionalExpression(node)) return isMessage(node.whenTrue) && isMessage(node.whenFalse)
  if (ts.isStringLiteralLike(node)) return node.text.includes(' ')
  if (!ts.isTemplateExpression(node)) return false
  return [node.head, ...node.templateSpans.map(({ literal }) => literal)].some(({ text }) =>
    /[a-z] | [a-z]/i.test(text),
  )
}
