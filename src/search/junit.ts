/** A result as JUnit XML, for the test views of CI systems. It has a failure or an error exactly if the exit code is not 0. */

import { type Case, isAllowed, isProblem, type SearchResult } from './result.ts'

export function junitXml({ product, title: name, wallMs, properties, cases, warnings }: SearchResult): string {
  const count = (wanted: ReturnType<typeof tagOf>) => cases.filter((each) => tagOf(each) === wanted).length
  const time = (wallMs / 1_000).toFixed(3)
  const totals = { tests: cases.length, failures: count('failure'), errors: count('error'), time }
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites${attributes({ name: 'samsa', ...totals })}>`,
    `  <testsuite${attributes({ name, ...totals, skipped: count('skipped') })}>`,
    '    <properties>',
    ...Object.entries(properties).map(([key, value]) => `      ${element('property', { name: key, value })}`),
    '    </properties>',
    ...cases.map((each) => `    ${caseElement(each, `samsa.${product}`)}`),
    ...(warnings.length === 0 ? [] : [`    ${element('system-err', {}, warnings.map(escapeXml).join('\n'))}`]),
    '  </testsuite>',
    '</testsuites>',
    '',
  ].join('\n')
}

/** A failure is a defect of the code under test, and an error is a test that could not finish. */
function tagOf(each: Case): 'passed' | 'skipped' | 'failure' | 'error' {
  if (!isProblem(each)) return each.outcome
  if (isAllowed(each)) return 'skipped'
  return each.outcome === 'failed' && each.kind !== 'simulator' ? 'failure' : 'error'
}

function caseElement(each: Case, classname: string): string {
  const { name, timeMs = 0 } = each
  return element('testcase', { name, classname, time: timeMs / 1_000 }, caseContent(each))
}

function caseContent(each: Case): string {
  const tag = tagOf(each)
  const { message = '' } = each
  if (tag === 'passed') return ''
  if (tag === 'skipped' || !isProblem(each)) return element(tag, { message })
  const { type = (each.outcome === 'failed' && each.kind) || each.outcome, lines = [message] } = each
  return element(tag, { type, message }, lines.map(escapeXml).join('\n'))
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
