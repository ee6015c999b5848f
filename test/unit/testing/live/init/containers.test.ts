// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are the references of Compose
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { describeSample } from '../../../../../src/record-files/samples.ts'
import { firstServices } from '../../../../../src/testing/live/init/first-services.ts'
import { projectWith } from '../../../project/project-with.ts'

const BILLING = `import os
from kafka import KafkaConsumer
size = os.getenv('SIZE', '1')
for record in KafkaConsumer(os.environ['SOURCE']): pass
`

function servicesOf(files: Record<string, string>) {
  const root = projectWith({ 'billing.py': BILLING, ...files })
  const path = join(root, 'export.json')
  const { text } = firstServices(root, join(root, 'test.yaml'), [{ path, ...describeSample('{"id": "a-17"}', path) }])
  return parse(text).services
}

const service = (name: string, fields: string) => `  ${name}: { build: ., command: python billing.py, ${fields} }\n`
const compose = (...services: string[]) => ({ 'compose.yaml': `services:\n${services.join('')}` })

test.for([
  [compose(service('a', 'environment: { SOURCE: "${NO_STAGE:?}" }')), 'line 2: the variable NO_STAGE is required'],
  [compose(service('a', 'environment: { SOURCE: "${NO_STAGE}" }')), 'empty in the compose file: NO_STAGE'],
  [compose(service('a', 'env_file: gone.env')), 'gone.env is missing'],
  [{ Dockerfile: 'FROM python\nENV SOURCE="orders' }, 'Dockerfile, line 2'],
] as const)('init names the file that keeps it from knowing a topic: %#', ([files, cause]) => {
  expect(() => servicesOf(files)).toThrow(cause)
})

test('a service without an active profile is started only if no other reads the sample', () => {
  const debug = service('debug', 'profiles: [debug], environment: [SOURCE=orders, SIZE=9]')
  expect(Object.keys(servicesOf(compose(debug, service('billing', 'environment: [SOURCE=orders]'))))).toEqual([
    'billing',
  ])
  expect(Object.keys(servicesOf(compose(debug)))).toEqual(['debug'])
})
