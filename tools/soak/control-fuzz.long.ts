/**
 * Runs schemathesis against the control API.
 *
 * It fails at a crash, a status of 500, a response that differs from the OpenAPI document, or an invalid request that is accepted.
 */

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import { startControl } from '../../test/support/control.ts'
import { newFolder } from '../../test/support/processes/packed.ts'
import { count, program, seed, skip } from '../runner/program.ts'

const CHECKS = [
  'not_a_server_error',
  'status_code_conformance',
  'content_type_conformance',
  'response_schema_conformance',
  'negative_data_rejection',
  'unsupported_method',
]

const options = program('control-fuzz', 'Sends generated requests to the control API.')
  .option('--examples <n>', 'random requests for each route', count, 200)
  .option('--seed <n>', 'the seed of the requests', seed, 1)
  .parse()
  .opts<{ readonly examples: number; readonly seed: number }>()
const python =
  process.env['SAMSA_CONTROL_PYTHON'] ??
  skip('Set SAMSA_CONTROL_PYTHON to a Python with tools/soak/control/requirements.txt.')

await using api = await startControl()
const { folder, remove } = newFolder()
const hooks = fileURLToPath(new URL('./control/hooks.py', import.meta.url))
const args = [
  `--checks=${CHECKS}`,
  `--max-examples=${options.examples}`,
  `--seed=${options.seed}`,
  '--request-timeout=90',
]
const fuzzer = spawn(python, ['-B', '-m', 'schemathesis.cli', 'run', `${api.url}/openapi.json`, ...args], {
  cwd: folder,
  env: { ...process.env, SCHEMATHESIS_HOOKS: hooks },
  stdio: 'inherit',
})
process.exitCode = (await once(fuzzer, 'close'))[0] ?? 1
remove()
