// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of env files
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readEnvFile } from '../../../src/project/env-files/env-file.ts'
import { learnEnvFiles } from '../../../src/real/secrets/env-files.ts'
import { secrets } from '../../../src/real/secrets/secrets.ts'
import { projectWith } from '../../support/project-with.ts'

const TEXT = 'A=pa#ss\nB="say \\"hi\\" now"\nC=pa$word\nD=$A\nE=\'${A}\'\nF=${NONE:-x}\nset -a\n'
const read = (text: string, files = {}) => readEnvFile(join(projectWith({ 'app/.env': text, ...files }), 'app/.env'))

test.for([
  ['compose.yaml', '', ['pa#ss', 'say "hi" now', 'pa', 'pa#ss', '${A}', 'x']],
  ['package.json', '"dotenv"', ['pa', 'say \\"hi\\" now', 'pa$word', '$A', '${A}', 'x']],
  ['package.json', '"dotenv-expand"', ['pa', 'say \\"hi\\" now', 'pa', 'pa', 'pa', 'x']],
  ['requirements.txt', 'python-dotenv', ['pa#ss', 'say "hi" now', 'pa$word', '$A', 'pa#ss', 'x']],
  ['go.mod', 'github.com/joho/godotenv', ['pa#ss', 'say "hi" now', 'pa$word', 'pa#ss', '${A}', ':-x}']],
  ['package.json', '"kafkajs"', ['pa#ss', 'say "hi" now', 'pa$word', 'pa#ss', '${A}', 'x']],
] as const)('an env file has the values of the tool that reads it: %s %s', ([manifest, library, values]) => {
  expect(Object.values(read(TEXT, { [manifest]: library }))).toEqual(values)
})

test.for([
  ['A=1\nB="Zq8\n', {}, /\.env, line 2: a quote is not closed/],
  ['A=1\n\nB C=Zq8', {}, /line 3: this is not NAME=VALUE/],
  ['A=1\rB=Zq8\r', {}, /CR alone/],
  ['A=Zq8\ufffd', {}, /not text in UTF-8/],
  [`A=Zq8\n${'A=$A$A\n'.repeat(40)}`, {}, /line 17: a value grows/],
  ['A=1\n\nB="Zq8" x', { Pipfile: 'python-dotenv' }, /line 3: this is not NAME=VALUE/],
] as const)('a mistake is named by its line, and no value is shown: %#', ([text, files, problem]) => {
  expect(() => read(text, files)).toThrow(problem)
  expect(() => read(text, files)).not.toThrow('Zq8')
})

test('a secret that a service loads by itself is hidden, whichever tool reads its #', () => {
  learnEnvFiles(projectWith({ '.env': 'DB_PASSWORD=Zq8#plum-of-file # note' }))
  expect(secrets.hide('it is Zq8#plum-of-file')).toBe('it is ***')
})
