/**
 * Compares the throughput of samsa and Apache Kafka over TLS.
 *
 * Both brokers get an SSL listener with the same certificate. After a warm-up, `samsa bench` writes and reads uncompressed batches.
 * It fails if samsa writes more slowly on average.
 *
 * Needs SAMSA_APACHE_KAFKA. Takes about three minutes.
 */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { positiveMinutes } from '../../src/cli/option-values.ts'
import { CertificateAuthority } from '../../src/real/tls/certificates.ts'
import { freePort } from '../../test/support/processes/free-port.ts'
import { newFolder } from '../../test/support/processes/packed.ts'
import { benchBrokers, runBench } from '../runner/bench-runs.ts'
import { print, program, requireApache } from '../runner/program.ts'

const { minutes } = program('tls', 'Compares the throughput of samsa and Apache Kafka over TLS.')
  .option('--minutes <n>', 'the time limit of the measurement', positiveMinutes, 1.5)
  .parse()
  .opts<{ readonly minutes: number }>()

requireApache()
const { folder, remove } = newFolder()
process.on('exit', remove)
const [keyStore, trustStore, config] = ['broker.pem', 'ca.pem', 'client.properties'].map((name) => join(folder, name))
const authority = new CertificateAuthority('Benchmark')
const { key, cert } = authority.issue({ commonName: 'broker', hosts: ['127.0.0.1'] })
writeFileSync(keyStore!, key + cert)
writeFileSync(trustStore!, authority.certificate)
writeFileSync(config!, `security.protocol=SSL\nssl.truststore.location=${trustStore}\n`)

const addresses: string[] = []
const { directory } = await benchBrokers(['samsa', 'apache'], async (kind, port) => {
  addresses.push(`127.0.0.1:${await freePort()}`)
  const listeners = `PLAINTEXT://127.0.0.1:${port},SSL://${addresses.at(-1)}`
  return {
    listeners: kind === 'apache' ? `${listeners},CONTROLLER://127.0.0.1:${port + 1000}` : listeners,
    'advertised.listeners': listeners,
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': keyStore!,
  }
})
const targets = ['--bootstrap', addresses[0]!, '--against', addresses[1]!, '--against-name', 'Apache Kafka']
const options = [...targets, '--command-config', config!, '--codecs', 'none']
await runBench(join(directory, 'warm-up'), [...options, '--minutes', '1', '--precision', '1'], 'ignore')
const { ratios } = await runBench(join(directory, 'report'), [...options, '--minutes', String(minutes)])

const logarithms = ratios.filter(({ what }) => what === 'produce').map(({ ratio }) => Math.log(ratio.median))
const mean = Math.exp(logarithms.reduce((sum, each) => sum + each, 0) / logarithms.length)
print(`Over TLS, samsa writes ${mean.toFixed(2)} times as fast as Apache Kafka.`)
process.exit(mean >= 1 ? 0 : 1)
