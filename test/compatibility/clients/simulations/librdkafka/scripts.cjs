/** All scripts of a package. As a program, it runs them at once on the real binding: `node scripts.cjs PACKAGE_FOLDER BROKERS`. */

const { run } = require('./tools.cjs')

/** Resolves to the name of each script, followed by its events. */
async function runAll(folder, brokers) {
  const Kafka = require(folder)
  const scripts = { ...require('./callback-scripts.cjs'), ...(Kafka.KafkaJS && require('./promise-scripts.cjs')) }
  const runs = Object.entries(scripts).map(async ([name, script], index) => {
    const events = await run(script, Kafka, brokers, `topic-${index + 10}`)
    return `${[name, ...events].join('\n  ')}\n`
  })
  return (await Promise.all(runs)).join('')
}

if (require.main === module) {
  runAll(process.argv[2], process.argv[3]).then((text) => process.stdout.write(text, () => process.exit(0)))
}

module.exports = { runAll }
