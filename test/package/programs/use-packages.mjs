// Run inside a project that has installed samsa: uses each feature that needs a package, and prints one line for each.

import { execFileSync } from 'node:child_process'
import { generateKeyPairSync, sign } from 'node:crypto'
import { readdirSync, writeFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { createRealWorld, startCluster } from 'samsa'

const say = (line) => process.stdout.write(`${line}\n`)

const cluster = await startCluster()
const { url } = await cluster.registry()
const schemas = {
  JSON: '{ "$schema": "https://json-schema.org/draft/2020-12/schema", "type": "object" }',
  PROTOBUF: 'syntax = "proto3"; message A { string a = 1 [deprecated = true]; }',
  XML: '<xs:schema xmlns:xs="http://www.w3.org/2001/XMLSchema"/>',
}
for (const [schemaType, schema] of Object.entries(schemas)) {
  const request = { method: 'POST', body: JSON.stringify({ schemaType, schema }) }
  say(`${schemaType} ${(await fetch(`${url}/subjects/${schemaType}/versions`, request)).status}`)
}
await cluster.close()

const { publicKey, privateKey } = generateKeyPairSync('ed25519')
writeFileSync('keys.json', JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] }))
const parts = [{ alg: 'EdDSA' }, { sub: 'ada', iat: 1, exp: 100 }]
const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
const token = `${signed}.${sign(null, Buffer.from(signed), privateKey).toString('base64url')}`
const world = createRealWorld({ directory: '.', onHalt: () => undefined })
const keys = await new Promise((done) => world.cryptography.loadTokenKeys(pathToFileURL('keys.json').href, done))
const claims = await new Promise((done) =>
  keys.verify(token, { audiences: [], nowMs: 2000, clockSkewSeconds: 0 }, done),
)
say(`token of ${claims.sub}`)
world.close()

const samsa = dirname(createRequire(import.meta.url).resolve('samsa/package.json'))
// A module does not load if a package lacks a name that it imports.
const chunks = join(samsa, 'dist/chunks')
const server = readdirSync(chunks).find((name) => name.startsWith('serve-lab-'))
say(`lab server ${typeof (await import(pathToFileURL(join(chunks, server)))).serveLab}`)
const bench = [join(samsa, 'bin/samsa.js'), 'bench', '--micro', 'checksums', '--seconds', '0.01']
say(`benchmarks ${/CRC-32C/i.test(execFileSync(process.execPath, bench, { encoding: 'utf8' }))}`)
