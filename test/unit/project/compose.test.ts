// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of compose files
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readCompose } from '../../../src/project/compose.ts'
import { expanded } from '../../../src/project/variables.ts'
import { projectWith } from './project-with.ts'

test.for([
  ['$A ${A} $$A ${NONE} $constructor', 'a a $A  '],
  ['${EMPTY:-x} ${EMPTY-x} ${NONE:-${OTHER:-${A}}}', 'x  a'],
  ['${A:+x}${EMPTY:+y} ${A:?needed} ${', 'x a ${'],
])('references are replaced as Compose does: %s', ([text, result]) => {
  expect(expanded(text!, { A: 'a', EMPTY: '' })).toBe(result)
})

test('a compose file above the folder gives its programs and servers', () => {
  const root = projectWith({
    '.env.example': 'PORT=5433\nPASSED=on',
    'compose.yaml': `
include: [db/db.yaml]
x-env: &env { VERSION: 1.10, PASSED: , UNSET: }
services:
  api: { build: shop, env_file: shop/.env, environment: { <<: *env, TOPIC: "\${TOPIC:-orders}" }, ports: ["1:2"] }
  worker: { extends: api, command: python "my worker.py" }
  other: { build: other }
  ui: { image: provectuslabs/kafka-ui }`,
    'compose.override.yml': 'services: { api: { environment: [TOPIC=a=b], ports: !override ["80:8080"] } }',
    'db/db.yaml':
      'services: { db: { image: "postgres:16", ports: ["127.0.0.1:${PORT}:5432"], volumes: ["./sql:/docker-entrypoint-initdb.d:ro"] } }',
    'db/sql/1.sql': '',
    'shop/.env': "HOST=db\nURL=${HOST}:$PORT\nRAW='$HOST'",
    'shop/Dockerfile': 'FROM python AS base\nENV A=1 \\\n B="x y"\nFROM base\nCMD ["python", "api.py"]',
  })
  const [db, api, worker, ...others] = readCompose(join(root, 'shop')).services
  expect(db).toMatchObject({ server: 'postgres', ports: [{ published: 5433 }], initSql: [join(root, 'db/sql/1.sql')] })
  expect(api).toMatchObject({ isOwn: true, command: ['python', 'api.py'], ports: [{ published: 80, target: 8080 }] })
  expect(api!.env).toEqual({
    A: '1',
    B: 'x y',
    HOST: 'db',
    URL: 'db:5433',
    RAW: '$HOST',
    VERSION: '1.10',
    PASSED: 'on',
    TOPIC: 'a=b',
  })
  expect(worker).toMatchObject({ isOwn: true, command: ['python', 'my worker.py'], env: { TOPIC: 'orders' } })
  expect(others.filter(({ isOwn, server }) => isOwn || server)).toEqual([])
})

test('a compose file outside the repository is not read', () => {
  const root = projectWith({ 'compose.yaml': 'services: { a: { build: . } }', 'inner/.git': '' })
  expect(readCompose(join(root, 'inner')).files).toEqual([])
})

test.for([
  ['services: [', 'line 1 is not valid YAML'],
  ['services: *none', 'aliases'],
  ['include: [gone.yaml]', 'it is missing'],
  ['services: { a: { extends: a } }', 'too often'],
])('a broken compose file is named: %s', ([text, problem]) => {
  expect(readCompose(projectWith({ 'compose.yaml': text! })).problems).toEqual([expect.stringContaining(problem!)])
})
