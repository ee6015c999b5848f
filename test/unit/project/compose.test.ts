// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of compose files
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { readComposeFile, readCompose as readWithShell } from '../../../src/project/compose.ts'
import { expanded } from '../../../src/project/variables.ts'
import { projectWith } from '../../support/project-with.ts'

const readCompose = (folder: string, shell = {}) => readWithShell(folder, shell)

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
    VERSION: '1.1',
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

const own = (fields: string) => `services:\n  a:\n    build: .\n    ${fields}\n`
const envOf = (files: Record<string, string>, shell = {}) => readCompose(projectWith(files), shell).services[0]!.env

test.for([
  ['services: [', /yaml, line 1: this is not valid YAML/],
  ['services:\n\ta: {}', /line 2: .* not tabs/],
  ['services: *none', /line 1: an alias has no anchor/],
  ['x-a: &a [*a]', /line 1: aliases are nested/],
  ['a:\n  build: .', /line 1: Compose has no such field/],
  ['\ninclude: [gone.yaml]', /line 2: .*gone.yaml is not a file/],
  ['include: [compose.yaml]', /line 1: files include each other/],
  [own('extends: a'), /line 4: services extend each other/],
  [own('extends: b'), /line 4: there is no service b/],
  [own('enviroment: { A: Zq8 }'), /line 4: samsa knows no such field/],
  [own('environment: { A: Zq8, A: 2 }'), /line 4: this key is there twice/],
  [own('environment: { A: [Zq8] }'), /line 4: each variable must be/],
  [own('environment: { A: "${STAGE:?Zq8}" }'), /line 4: the variable STAGE is required/],
  [own('environment: { A: "Zq8${" }'), /line 4: a reference to a variable is malformed/],
  [own('environment: { A: 2024-01-05T10:00:00+01:00 }'), /line 4: .* put it in quotes/],
  [own('env_file: [{ path: a, format: other }]'), /line 4: samsa knows no format/],
  [own('command: run "Zq8'), /line 4: a quote is open/],
] as const)('a compose file that cannot be read is refused by line, and no value is shown: %s', ([text, problem]) => {
  const root = projectWith({ 'compose.yaml': text })
  expect(() => readCompose(root)).toThrow(problem)
  expect(() => readCompose(root)).not.toThrow('Zq8')
})

test('a mistake in one service is named, and leaves the others readable', () => {
  const others = '  b: { image: "${TAG:?}" }\n  c: { build: c, env_file: gone.env }\n  d: { image: d, env_file: d.env }'
  const text = `${own('environment: [A=1]')}${others}\ninclude: [oci://user:Zq8@registry.invalid/a]`
  const { services, notes } = readCompose(projectWith({ 'compose.yaml': text, 'd.env': 'A=1\nB="Zq8' }))
  expect(services.map(({ problem }) => problem)).toEqual([
    undefined,
    expect.stringContaining('line 5: the variable TAG is required'),
    expect.stringMatching(/line 6: the env file .*gone.env is missing/),
    expect.stringContaining('d.env, line 2: a quote is not closed'),
  ])
  expect(notes.join()).toMatch(/TAG.*line 8: samsa does not fetch.*gone.env.*d.env/)
  expect(notes.join()).not.toContain('Zq8')
})

test('values without quotes are those of Compose', () => {
  const text = own('environment: { A: 010, B: 1e3, C: yes, D: True, E: 1234567.5, F: 2024-01-05, G: "010" }')
  expect(Object.values(envOf({ 'compose.yaml': text }))).toEqual([
    '8',
    '1000',
    'yes',
    'true',
    '1.2345675e+06',
    '2024-01-05 00:00:00 +0000 UTC',
    '010',
  ])
})

test('env files are read by their format, and an example stands in only for a required one', () => {
  const env = envOf({
    'compose.yaml': own('env_file: [a.env, { path: b.env, format: raw }, { path: c.env, required: false }]'),
    'a.env.example': 'A=pa#ss # note\nexport B="say \\"hi\\"\n\\$5"\nC=${A}',
    'b.env': 'D="$A" # kept',
    'c.env.example': 'E=1',
  })
  expect(env).toEqual({ A: 'pa#ss', B: 'say "hi"\n$5', C: 'pa#ss', D: '"$A" # kept' })
})

test('the shell wins over .env, an example only fills gaps, and both are named', () => {
  const root = projectWith({
    'compose.yaml': own('environment: ["A=$A", "B=${B:-default}", "C=$C", "D=${D}", "E=pa$Zq8"]'),
    '.env.example': 'A=1\nB=2\nC=3',
  })
  const { services, notes } = readCompose(root, { A: 'shell' })
  expect(services[0]!.env).toEqual({ A: 'shell', B: 'default', C: '3', D: '', E: 'pa' })
  expect(notes.join(' ')).toMatch(/your shell.*: A\. .*\.env\.example.*: C\. Unset.*: D, a name after \$ .*line 4/)
  expect(notes.join()).not.toContain('Zq8')
})

test('the first file of COMPOSE_FILE leads to the same values later', () => {
  const root = projectWith({
    '.env': 'COMPOSE_FILE=ops/a.yaml,b.yaml\nCOMPOSE_PATH_SEPARATOR=,\nX=1',
    'ops/a.yaml': own('environment: [A=$X, B=1]'),
    'b.yaml': own('environment: [B=$COMPOSE_PROJECT_NAME]'),
  })
  const { files, services } = readCompose(root)
  expect(services[0]!.env).toEqual({ A: '1', B: 'ops' })
  expect(readComposeFile(files[0]!, {}).services[0]!.env).toEqual(services[0]!.env)
})

test('the arguments and the target of a build reach its Dockerfile', () => {
  const env = envOf({
    'compose.yaml': 'services: { a: { build: { target: dev, args: [SIZE=5] }, environment: [GONE] } }',
    Dockerfile: 'FROM a AS dev\nARG SIZE=1\nENV SIZE=$SIZE GONE=1\nFROM dev\nENV SIZE=9',
  })
  expect(env).toEqual({ SIZE: '5' })
})
