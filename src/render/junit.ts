/** One suite of tests as JUnit XML, for the test views of CI systems. */

export interface JunitCase {
  readonly name: string
  /** A failure is a defect of the code under test, and an error is a test that could not finish. */
  readonly outcome: 'passed' | 'skipped' | 'failure' | 'error'
  readonly timeMs?: number
  /** These describe any outcome but a pass. */
  readonly type?: string
  readonly message?: string
  readonly lines?: readonly string[]
}

export interface JunitSuite {
  readonly name: string
  readonly className: string
  readonly timeMs: number
  readonly properties: Readonly<Record<string, string | number>>
  readonly cases: readonly JunitCase[]
  readonly warnings: readonly string[]
}

export function junitDocument({ name, className, timeMs, properties, cases, warnings }: JunitSuite): string {
  const count = (wanted: JunitCase['outcome']) => cases.filter(({ outcome }) => outcome === wanted).length
  const time = (timeMs / 1_000).toFixed(3)
  const totals = { tests: cases.length, failures: count('failure'), errors: count('error'), time }
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: 'samsa', ...totals })}>`,
    `  <testsuite${attributes({ name, ...totals, skipped: count('skipped') })}>`,
    '    <properties>',
    ...Object.entries(properties).map(([key, value]) => `      ${element('property', { name: key, value })}`),
    '    </properties>',
    ...cases.map((each) => `    ${caseElement(each, className)}`),
    ...(warnings.length === 0 ? [] : [`    ${element('system-err', {}, warnings.map(escapeXml).join('\n'))}`]),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

function caseElement(
  { name, outcome, timeMs = 0, type, message = '', lines = [] }: JunitCase,
  classname: string,
): string {
  const values = type === undefined ? { message } : { type, message }
  const content = outcome === 'passed' ? '' : element(outcome, values, lines.map(escapeXml).join('\n'))
  return element('testcase', { name, classname, time: timeMs / 1_000 }, content)
}

function element(name: string, values: Readonly<Record<string, string | number>>, content = ''): string {
  return content === '' ? `<${name}${attributes(values)}/>` : `<${name}${attributes(values)}>${content}</${name}>`
}

function attributes(values: Readonly<Record<string, string | number>>): string {
  return Object.entries(values)
    .map(([name, value]) => ` ${name}="${escapeXml(String(value))}"`)
    .join('')
}

/** XML 1.0 cannot represent most control characters, even as references, so they become U+FFFD. */
function escapeXml(text: string): string {
  return text
    .replace(/[&<>"\t\n\r]/g, (character) => `&#${character.charCodeAt(0)};`)
    .replace(/[\p{Cc}\p{Cs}\ufffe\uffff]/gu, '\ufffd')
}
