/** The child's side of `remote-process.ts`. */

import { createBirpc } from 'birpc'
import { messageOf } from '../../world/message-of.ts'

/** Lets the parent call these functions. `end` runs when the parent has ended, however it did. */
export function serveParent(functions: object, end: () => unknown = () => process.exit()): void {
  const send = process.send!.bind(process)
  process.on('disconnect', end)
  createBirpc(functions, {
    // If the message cannot be sent, the parent has ended.
    post: (message) => send(message, () => undefined),
    on: (receive) => process.on('message', receive),
    resolver:
      (_name, offered) =>
      async (...args) => {
        try {
          return await offered(...args)
        } catch (error) {
          // Not every error can be sent, and birpc would take a falsy one for a success.
          throw { message: messageOf(error) }
        }
      },
  })
}
