import { describe, expect, test } from 'vitest'
import { attemptLinesIn, handInText } from '../../../src/lab/grading/hand-in-text.ts'

const lines = [
  'lesson=offsets&student=%EB%AF%BC%EC%A7%80%20Kim&task=goes-on&answer=16&at=3092&run=0b25136bfa361de3',
  'lesson=in-sync&student=%EB%AF%BC%EC%A7%80%20Kim&task=lost&with=any-replica-may-lead&kill=3@5000-14000&kill=1@11000&kill=2@11000&at=14000&run=84179dc1e060a9ce',
]
const text = handInText('민지 Kim', lines)

/** As mail programs do: hard breaks at 76 characters, wherever that is. */
const broken = (prefix: string, end: string): string =>
  text
    .split('\n')
    .flatMap((line) => line.match(/.{1,76}/gu) ?? [''])
    .map((line) => `${prefix}${line}`)
    .join(end)

const quotedPrintable = text
  .replaceAll('=', '=3D')
  .split('\n')
  .flatMap((line) => line.match(/(?:=3D|.){1,70}/gu) ?? [''])
  .join('=\r\n')
  .replaceAll('run=3D0b25136bfa361de3=\r\n', 'run=3D0b25136bfa361de3\r\n')

describe('a submitted attempt is found', () => {
  test.each([
    ['as it was saved', text],
    ['with Windows line ends', text.replaceAll('\n', '\r\n')],
    ['with an empty line after each', text.replaceAll('\n', '\r\r\n')],
    ['broken by a mail program', broken('', '\n')],
    ['broken and quoted by a mail program', broken('> ', '\r\n')],
    ['broken and quoted twice', broken('> > ', '\n')],
    ['in a mail as it was sent', `Content-Transfer-Encoding: quoted-printable\r\n\r\n${quotedPrintable}`],
    ['in the source of a web page', `<p>${text.replaceAll('&', '&amp;').replaceAll('\n', '</p>\n<p>')}</p>`],
    ['between other text', `Dear all,\n\nhere it is:\n${text}\nBest\nKim`],
    ['as links to the page', text.replaceAll('lesson=', 'file:///C:/Users/kim/lab.html#lesson=')],
    ['with a bullet before each', text.replaceAll('lesson=', '• lesson=')],
    ['in quotation marks, followed by a comma', text.replaceAll(/lesson=.*/g, '"$&",')],
    ['with a capitalized first letter', text.replaceAll('lesson=', 'Lesson=')],
    ['twice', `${text}\n${text}`],
  ])('%s', (_, saved) => {
    expect(attemptLinesIn(saved)).toEqual(lines)
  })
})

test('a typed attempt ends at the end of its line', () => {
  const typed = 'lesson=in-sync&task=refused&kill=1@8000\nThanks, and see &run= tomorrow'
  expect(attemptLinesIn(typed)).toEqual(['lesson=in-sync&task=refused&kill=1@8000'])
  expect(attemptLinesIn('There was no lesson today.')).toEqual([])
})
