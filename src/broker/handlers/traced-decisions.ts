/** Traces the requests that the controller decides on, whether they arrive directly, in an envelope or from this node. */

import type { Handler } from './services.ts'

/** The same handler, which also reports each request and its response. A request with secrets is reported without its fields. */
export function traced(inner: Handler, { hasSecrets = false } = {}): Handler {
  const api = inner.api.key
  const handle: Handler['handle'] = (services, context, request, answer) => {
    const { observer } = services
    if (!observer.watching) return inner.handle(services, context, request, answer)
    const shown = hasSecrets ? {} : request
    observer.tell({
      type: 'ControllerRequestStarted',
      api,
      clientId: context.clientId,
      version: context.apiVersion,
      request: shown,
    })
    inner.handle(services, context, request, (response) => {
      observer.tell({ type: 'ControllerRequestAnswered', api, request: shown, response })
      answer(response)
    })
  }
  return { ...inner, handle }
}
