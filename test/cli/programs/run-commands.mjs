// Runs several commands of the built `samsa` in this one process, because loading it takes longer than refusing a command:
//   node run-commands.mjs '[["chaos", "--bogus"], ["replay"]]'
// Each command's output ends with a form feed on both streams. On standard output, a vertical tab and the exit code precede it.
const { main } = await import(new URL('../../../dist/cli/main.js', import.meta.url).href)

// `main` adds its listeners each time.
for (const emitter of [process, process.stdout, process.stderr]) emitter.setMaxListeners(0)
for (const args of JSON.parse(process.argv[2])) {
  process.exitCode = 0
  await main(args)
  process.stdout.write(`\v${process.exitCode}\f`)
  process.stderr.write('\f')
}
// These would restore the last command's exit code.
process.removeAllListeners('exit')
process.exitCode = 0
