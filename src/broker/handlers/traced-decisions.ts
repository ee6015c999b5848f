/** Traces the requests that the controller decides on, whether they arrive directly, in an envelope or from this node. */

import type { RequestContext } from './request-context.ts'
import type { Handler, Services } from './services.ts'

/** The same handler, which also reports each request and its response. A request with secrets is reported without its fields. */
export function traced(inner: Handler, { hasSecrets = false } = {}): Handler {
  const api = inner.api.key
  const handle: Handler['handle'] = (services, context, request, answer) => {
    inner.handle(
      services,
      context,
      request,
      traceDecision(services, context, { api, request: hasSecrets ? {} : request }, answer),
    )
  }
  return { ...inner, handle }
}

/** Reports a request, and returns an `answer` that also reports the response. */
export function traceDecision<Response extends object | 'none' | 'close'>(
  { observer }: Services,
  { clientId, apiVersion: version }: RequestContext,
  { api, request }: { readonly api: number; readonly request: object },
  answer: (response: Response) => void,
): (response: Response) => void {
  if (!observer.watching) return answer
  observer.tell({ type: 'ControllerRequestStarted', api, clientId, version, request })
  return (response) => {
    observer.tell({ type: 'ControllerRequestAnswered', api, request, response })
    answer(response)
  }
}
