/**
 * Finds dynamic settings that would undo an edit of the node's file, or that the edit would undo. The node's last registration shows
 * which listeners the file had before. A node with such a problem does not start, so that registration stays.
 */

import { dropAdvice } from '../config/dynamic-problems.ts'
import { perListenerName } from '../config/per-listener.ts'
import type { Services } from '../handlers/services.ts'

/** Call it once the node has adopted its committed settings, and before it registers. */
export function formerListenerProblem({
  image,
  nodeId,
  place,
  listeners,
  logDirectoryPath,
}: Services): string | undefined {
  const { own, broker } = listeners.current
  const registered = [image.broker(nodeId), image.controller(nodeId)].flatMap((node) => node?.endPoints ?? [])
  const former = registered.map(({ name }) => name)
  const ofFile = [...place.listeners.broker, ...place.listeners.controller]
  // A former controller still connects through that listener.
  const isGone = (name: string) =>
    name !== listeners.between.toControllers && !ofFile.some((each) => each.name === name)
  const settingsOf = (listener: string) =>
    [...own.keys()].filter((name) => name.startsWith(perListenerName(listener, '')))
  const successor = ofFile.find(
    ({ name, protocol, advertised }) =>
      advertised && protocol !== 'PLAINTEXT' && !former.includes(name) && settingsOf(name).length === 0,
  )
  for (const gone of former.filter(isGone)) {
    if (broker.some(({ name }) => name === gone))
      return `listener ${gone} was removed from the node's file, but the dynamic listeners would open it. To start without it, ${dropAdvice(['listeners'], logDirectoryPath)}`
    if (successor !== undefined && settingsOf(gone).length > 0)
      return `listener ${successor.name} has replaced ${gone} in the node's file, but lacks its dynamic settings. Copy their values into the file for ${successor.name}, and then ${dropAdvice(settingsOf(gone), logDirectoryPath)}`
  }
  return undefined
}
