/** The OpenAPI 3.1 document of a table of routes. */

import { anyText, type Checks, object } from '../../world/checks.ts'
import { statuses } from './refusal.ts'
import { partsOf, type Route } from './route.ts'
import { INT32_MAX, type Schema, titled } from './schema.ts'

const description =
  'The API of `samsa up --control PORT`. An unknown field is an error. Without a token, Host must be a loopback name. ' +
  'Requests from foreign web pages are refused.'

export function openApiOf(routes: readonly Route[], needsToken: boolean): object {
  const components = new Components()
  const paths: Record<string, object> = {}
  for (const route of routes) {
    const [method, template] = partsOf(route)
    paths[template] = { ...paths[template], [method.toLowerCase()]: operationOf(route, components) }
  }
  const error = {
    description: Object.entries(statuses)
      .map(([status, meaning]) => `${status}: ${meaning}`)
      .join(' '),
    content: components.content(titled('Problem', object({ message: anyText }))),
  }
  return {
    openapi: '3.1.0',
    info: { title: 'samsa control API', version: '1', description },
    security: needsToken ? [{ token: [] }] : [],
    paths,
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
      responses: { Error: error },
      schemas: components.schemas,
    },
  }
}

function operationOf({ id, summary, path, query, body, result = object({}) }: Route, components: Components): object {
  const parameters = (place: string, schemas: Checks = {}) =>
    Object.entries(schemas).map(([name, schema]) => ({
      name,
      in: place,
      required: place === 'path',
      schema: components.use(schema),
    }))
  return {
    operationId: id,
    summary,
    parameters: [...parameters('path', path), ...parameters('query', query)],
    requestBody: body && { required: body.required?.length !== 0, content: components.content(body) },
    responses: {
      200: { description: 'Done.', content: components.content(result) },
      '4XX': { $ref: '#/components/responses/Error' },
    },
  }
}

/** Collects the schemas with titles, so that generated clients get named types. */
class Components {
  readonly schemas: Record<string, object> = {}

  content(schema: Schema): object {
    return { 'application/json': { schema: this.use(schema) } }
  }

  /** Returns the schema as the document has it, or a reference to it. */
  use({ isOptional: _, expected: __, ...schema }: Schema): object {
    const { title, maximum = 0, items, properties, additionalProperties, oneOf, discriminator } = schema
    const mapping =
      discriminator && oneOf!.map((each) => [each.properties![discriminator.propertyName]!.enum![0], referenceTo(each)])
    const written = {
      ...schema,
      format: maximum > INT32_MAX ? 'int64' : undefined,
      items: items && this.use(items),
      properties:
        properties && Object.fromEntries(Object.entries(properties).map(([name, each]) => [name, this.use(each)])),
      additionalProperties: additionalProperties && this.use(additionalProperties),
      oneOf: oneOf?.map((each) => this.use(each)),
      discriminator: mapping && { ...discriminator, mapping: Object.fromEntries(mapping) },
    }
    if (title === undefined) return written
    this.schemas[title] = written
    return { $ref: referenceTo(schema) }
  }
}

function referenceTo({ title }: Schema): string {
  return `#/components/schemas/${title}`
}
