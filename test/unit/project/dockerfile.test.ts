// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of Dockerfiles
import { expect, test } from 'vitest'
import { readDockerfile } from '../../../src/project/dockerfile.ts'

const read = (text: string) => readDockerfile({ name: 'Dockerfile', text })

test.for([
  ['ARG A=1\nARG B=2\nFROM x\nARG A\nENV V=$A$B', '1'],
  ['FROM x AS one\nARG A=1\nFROM x\nENV V=${A:-none}', 'none'],
  ['ARG BASE=ONE\nFROM x AS one\nENV V=1\nFROM $BASE', '1'],
  ['FROM x AS one\nENV A=1\nARG A=2\nFROM one\nENV V=$A', '1'],
  ['FROM x\nENV A=1\nENV A=2 V=$A', '1'],
  ['FROM x\nENV V a  "b" c', 'a  b c'],
  ['FROM x\nENV A=1\nENV V=\'$A\'"\\"$A\\n"\\$A\\ b#c', '$A"1\\n$A b#c'],
  ['FROM x\nENV V=a\\\r\n# note\r\n\r\nb', 'ab'],
  ['# escape=`\nFROM x\nENV V=C:\\a\\ `\n B=1', 'C:\\a\\'],
  ['FROM x\nENV V=1\nRUN <<EOF cat && <<-"END" cat\nENV V=2\nEOF\nFROM y\n\tEND\nRUN echo "<<NO"', '1'],
  ['FROM x\nARG A=v1.2.3\nENV V="${A#v} ${A%.*} ${A%%.*} ${A//./-}"', '1.2.3 v1.2 v1 v1-2-3'],
])('a variable has the value that Docker gives it: %j', ([text, value]) => {
  expect(read(text!).env['V']).toBe(value)
})

test.for([
  ['FROM x AS a\nCMD ["old"]\nFROM a\nENTRYPOINT ["run"]', ['run']],
  ['FROM x\nCMD ["now"]\nENTRYPOINT ["run"]', ['run', 'now']],
  ['FROM x\nENTRYPOINT run "a \\"b\\""\nCMD ["ignored"]', ['run', 'a "b"']],
] as const)('the command is that of the image: %j', ([text, words]) => {
  const { entrypoint, command } = read(text)
  expect([...entrypoint, ...command]).toEqual(words)
})

test.for([
  ['FROM x\nENV A=1\n  B=Zq8', 'line 3: this is no instruction'],
  ['FROM x\nENV A=Zq8 b', 'line 2: ENV needs NAME=VALUE'],
  ['FROM x\nENV A="Zq8', 'line 2: a quote or a brace is not closed'],
  ['FROM x\nENV A=${B:?Zq8}', 'line 2: the argument B is required'],
  ['FROM x\nRUN <<EOF\nZq8', 'line 2: a here-document has no end'],
])('a mistake is named by its line, and no value is shown: %j', ([text, problem]) => {
  expect(read(text!).problem).toContain(problem)
  expect(read(text!).problem).not.toContain('Zq8')
})

test('a value that depends on the base image is named', () => {
  expect(read('FROM x\nENV PATH=/a:$PATH\nENV A=$OF_BASE').notes).toEqual([expect.stringContaining('line 3: A refers')])
})
