/** samsa's schema registry as an HTTP handler of one run. It keeps its schemas in memory, so it outlasts the cluster's faults. */

import { packageVersion } from '../../../../real/package-version.ts'
import { loadFormats } from '../../../../services/registry/node/formats/load-formats.ts'
import { CONTENT_TYPE } from '../../../../services/registry/node/http-messages.ts'
import { decodedUrl } from '../../../../services/registry/node/http-server.ts'
import { parseBody } from '../../../../services/registry/node/json-body.ts'
import { RegistryState } from '../../../../services/registry/registry-state.ts'
import { type Answer, Refusal } from '../../../../services/registry/requests/answers.ts'
import { dispatch, type RegistryRequest } from '../../../../services/registry/requests/dispatch.ts'
import { registryRules } from '../../../../services/registry/rules.ts'
import { ApplicationError } from '../../application-error.ts'
import type { HttpHandler, SimulatedRegistry } from '../../definition.ts'
import { withoutSandbox } from '../../sandbox/sandbox.ts'

let formats: ReturnType<typeof loadFormats> | undefined

/** @throws {ApplicationError} if one of the subjects is refused */
export async function registryHandler({ subjects = {} }: SimulatedRegistry): Promise<HttpHandler<unknown>> {
  formats ??= loadFormats()
  const state = new RegistryState()
  const policy = {
    formats: await formats,
    rules: registryRules,
    identity: { kafkaClusterId: 'simulated', version: packageVersion() },
    group: 'schema-registry',
    // A limit in real time would make runs differ.
    timeLimit: <T>(work: () => T): T => work(),
  }
  const answer = (read: () => RegistryRequest): Answer => {
    try {
      const decided = dispatch(state, read(), policy)
      if ('status' in decided) return decided
      for (const record of decided.records) state.apply(record)
      return decided.answer
    } catch (error) {
      if (error instanceof Refusal) return error.answer
      throw error
    }
  }
  for (const [subject, schema] of Object.entries(subjects)) {
    const { status, body } = answer(() => ({
      method: 'POST',
      path: ['subjects', subject, 'versions'],
      query: [],
      body: schema,
    }))
    if (status !== 200)
      throw new ApplicationError(`the registry refuses the subject ${subject}: ${Object(body).message}`)
  }
  return async (request) => {
    const { pathname, search } = new URL(request.url)
    const bytes = Buffer.from(await request.arrayBuffer())
    const read = () => ({ method: request.method, ...decodedUrl(pathname + search), body: parseBody(bytes) })
    const { status, body, isVerbatim } = withoutSandbox(() => answer(read))
    const text = isVerbatim === true ? String(body) : JSON.stringify(body)
    return new Response(status === 204 ? null : text, { status, headers: { 'content-type': CONTENT_TYPE } })
  }
}
