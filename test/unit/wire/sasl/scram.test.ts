/** Both sides of SCRAM with real cryptography, against the example of RFC 7677 §3. */

import { afterAll, expect, it } from 'vitest'
import type { ServerStep } from '../../../../src/broker/authentication/mechanism.ts'
import { scramMechanism } from '../../../../src/broker/authentication/scram.ts'
import { scramUserRecords } from '../../../../src/broker/controller/scram-credentials.ts'
import type { ScramCredential } from '../../../../src/broker/metadata/scram-table.ts'
import { createRealWorld } from '../../../../src/real/world.ts'
import { type ClientStep, startMechanism } from '../../../../src/wire/sasl/client-mechanisms.ts'
import { fromBase64, toBase64, toBase64Url } from '../../../../src/wire/sasl/text.ts'

const world = createRealWorld({ directory: 'memory', onHalt: () => undefined })
afterAll(() => world.close())

const user = {
  mechanism: 'SCRAM-SHA-256',
  name: 'user',
  password: 'pencil',
  salt: fromBase64('W22ZaJ0SNY7soEsUEjb6gQ==')!,
} as const

async function client(...challenges: readonly ((message: string) => string | Promise<string>)[]): Promise<ClientStep> {
  let step = await new Promise<ClientStep>((next) => startMechanism(world, { ...user, username: user.name }, next))
  for (const challengeFor of challenges) {
    if (step.kind !== 'send') break
    const { message, onChallenge } = step
    const challenge = await challengeFor(message)
    step = await new Promise<ClientStep>((next) => onChallenge(challenge, next))
  }
  return step
}

async function server(): Promise<(message: string) => Promise<string>> {
  const [credential] = await scramUserRecords(world, [user])
  let evaluate = scramMechanism(world, user.mechanism, () => credential as ScramCredential)
  return async (message) => {
    const step = await new Promise<ServerStep>((done) => evaluate(message, done))
    if (step.kind === 'challenge') evaluate = step.next
    return step.kind === 'failed' ? step.reason : step.reply
  }
}

it("a credential verifies the RFC's proof and gives its signature", async () => {
  const [{ storedKey, serverKey }] = (await scramUserRecords(world, [user])) as [ScramCredential]
  const nonce = 'rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0'
  const transcript = Buffer.from(
    `n=user,r=${nonce.slice(0, 20)},r=${nonce},s=${toBase64(user.salt)},i=4096,c=biws,r=${nonce}`,
  )
  const { hmac, hash } = world.cryptography
  const signature = hmac('SHA-256', storedKey, transcript)
  const clientKey = fromBase64('dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=')!.map((byte, at) => byte ^ signature[at]!)
  expect(hash('SHA-256', clientKey)).toEqual(storedKey)
  expect(toBase64(hmac('SHA-256', serverKey, transcript))).toBe('6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=')
})

it('a recorded exchange cannot be replayed', async () => {
  const first = await server()
  const second = await server()
  const messages = [] as string[]
  const record = (message: string) => first(messages[messages.push(message) - 1]!)
  expect(await client(record, record)).toEqual({ kind: 'complete' })
  await second(messages[0]!)
  expect(await second(messages[1]!)).toContain('wrong nonce')
})

it('a client refuses a broker that cannot sign, ignores its nonce or asks for few iterations', async () => {
  const refused = (problem: string) => ({ kind: 'failed', isFinal: true, problem: expect.stringContaining(problem) })
  expect(await client(await server(), () => `v=${toBase64(new Uint8Array(32))}`)).toEqual(refused('did not prove'))
  expect(await client(() => 'r=other,s=AAAA,i=4096')).toEqual(refused('malformed'))
  expect(await client((message) => `${message.split(',')[3]}x,s=AAAA,i=1`)).toEqual(refused('1 iterations'))
})

it("base64 agrees with Node's in both alphabets", () => {
  for (let length = 0; length < 40; length++) {
    const bytes = Uint8Array.from({ length }, (_, at) => 255 - at * length)
    const texts = [toBase64(bytes), toBase64Url(bytes)]
    expect(texts).toEqual([Buffer.from(bytes).toString('base64'), Buffer.from(bytes).toString('base64url')])
    expect(texts.map(fromBase64)).toEqual([bytes, bytes])
  }
  expect(['A', 'AA?A', 'A=AA'].map(fromBase64)).toEqual([undefined, undefined, undefined])
})
