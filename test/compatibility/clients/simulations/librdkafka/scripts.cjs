/** All scripts of a package. As a program, it runs some on the real binding: `node scripts.cjs PACKAGE_FOLDER BROKERS NAME...`. */

const { run } = require('./tools.cjs')

const AT_ONCE = 16

/** Both packages leave errors and settings to librdkafka, so one of them has those scripts. */
function scriptsOf(folder) {
  return {
    ...require('./callback-scripts.cjs'),
    ...(folder.endsWith('node-rdkafka')
      ? { ...require('./setting-scripts.cjs'), ...require('./fault-scripts.cjs').scripts }
      : require('./promise-scripts.cjs')),
  }
}

/** Resolves to the name of each script, followed by its events. */
async function runAll(folder, brokers, names) {
  const Kafka = require(folder)
  const scripts = scriptsOf(folder)
  const waiting = names.entries()
  const texts = []
  const work = async () => {
    for (const [index, name] of waiting) {
      const events = await run(scripts[name], Kafka, brokers, `topic-${index + 100}`)
      texts[index] = `${[name, ...events].join('\n  ')}\n`
    }
  }
  await Promise.all(Array.from({ length: AT_ONCE }, work))
  return texts.join('')
}

if (require.main === module) {
  const [folder, brokers, ...names] = process.argv.slice(2)
  runAll(folder, brokers, names).then((text) => process.stdout.write(text, () => process.exit(0)))
}

module.exports = { runAll, scriptsOf }
