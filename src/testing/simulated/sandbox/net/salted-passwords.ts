/**
 * In SCRAM, a server proves that it knows the password too. The simulated brokers accept any password, so they learn the key
 * at the moment when the client derives it from their salt.
 */

import crypto from 'node:crypto'
import { replace } from '../replace.ts'
import { currentSandbox, type Sandbox } from '../sandbox.ts'

type Listener = (saltedPassword: Buffer) => void

/** By process and salt. */
const listeners = new WeakMap<Sandbox['globals'], Map<string, Listener>>()

export function installSaltedPasswords(): void {
  // The asynchronous form ends here too.
  replace(crypto, 'pbkdf2Sync', ({ sandbox, original }, password: unknown, salt: unknown, ...rest: unknown[]) => {
    const key = original(password, salt, ...rest) as Buffer
    listeners.get(sandbox.globals)?.get(String(salt))?.(Buffer.from(key))
    return key
  })
}

/** Returns a new salt for the process that is running. The listener gets the key that the process derives from it. */
export function saltThatReveals(listener: Listener): Buffer {
  const { globals } = currentSandbox()!
  const own = listeners.get(globals) ?? new Map<string, Listener>()
  const salt = `salt of login ${own.size}`
  listeners.set(globals, own.set(salt, listener))
  return Buffer.from(salt)
}
