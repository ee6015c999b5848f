/** Names the route of an HTTP request, and tells reads from writes. */

import { graphqlOperationOf } from './graphql.ts'

/** `/orders/*` for `/orders/o-7?force`. `nameOf` gets each segment that may be an id. */
export function routeOf(path: string, nameOf: (segment: string) => string = () => '*'): string {
  const mayBeId = (segment: string) => !/^v\d+$/.test(segment) && (/\d/.test(segment) || segment.length >= 20)
  return path.replace(/\?.*/s, '').replace(/(?<=\/)[^/]+/g, (part) => (mayBeId(part) ? nameOf(part) : part))
}

/** Whether HTTP or GraphQL defines the request as one that changes nothing. */
export function isRead(method: string, body = ''): boolean {
  if (['GET', 'HEAD', 'OPTIONS', 'QUERY', 'PROPFIND'].includes(method)) return true
  return method === 'POST' && graphqlOperationOf(body) === 'query'
}
