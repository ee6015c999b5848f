/** All scripts of a package. As a program, it runs them on the real binding: `node scripts.cjs PACKAGE_FOLDER BROKERS`. */

const { run } = require('./tools.cjs')

const AT_ONCE = 12

/** Resolves to the name of each script, followed by its events. */
async function runAll(folder, brokers) {
  const Kafka = require(folder)
  const scripts = {
    ...require('./callback-scripts.cjs'),
    // Both packages leave errors to librdkafka.
    ...(Kafka.KafkaJS ? require('./promise-scripts.cjs') : require('./fault-scripts.cjs').scripts),
  }
  const waiting = Object.entries(scripts).entries()
  const texts = []
  const work = async () => {
    for (const [index, [name, script]] of waiting) {
      const events = await run(script, Kafka, brokers, `topic-${index + 10}`)
      texts[index] = `${[name, ...events].join('\n  ')}\n`
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  return texts.join('')
}

if (require.main === module) {
  runAll(process.argv[2], process.argv[3]).then((text) => process.stdout.write(text, () => process.exit(0)))
}

module.exports = { runAll }
