/** The picture of a command and its output, as SVG. `test/docs/pictures.slow.test.ts` compares it with what the command prints. */

import { samsaIn } from './samsa-in.mjs'

const COLUMNS = 108
const CHARACTER = 7.25
const LINE = 17
const MARGIN = 16

export function renderTerminal(folder, command) {
  // samsa is not installed in that folder, so its commands name the script.
  const text = samsaIn(folder, command).replaceAll(/node ['"]?\S+samsa\.js['"]?/g, 'npx --no-install samsa')
  return svgOf(`npx --no-install samsa ${command}`, lasting(text).trimEnd())
}

/** Leaves out the wall time, and the counts that grow with each new API, setting or invariant. */
function lasting(text) {
  return text.replace(/(?<=of virtual time in ).*(?=, hash)/, '…').replace(/(?<=^Injected .*, )called .*/m, '…')
}

/** Lines no longer than the terminal is wide; what is carried over is indented. */
function wrapped(line) {
  if (line.length <= COLUMNS) return [line]
  const at = line.lastIndexOf(' ', COLUMNS)
  const cut = at > 20 ? at : COLUMNS
  return [line.slice(0, cut), ...wrapped(`    ${line.slice(cut).trimStart()}`)]
}

function colour(line) {
  if (line.startsWith('$')) return '#7ee787'
  if (/^[A-Z ]+ VIOLATED/.test(line)) return '#ff7b72'
  if (/ s {2}fault: /.test(line)) return '#ffa657'
  if (line.startsWith('Replay it') || line.startsWith('Shrunk')) return '#79c0ff'
  return '#c9d1d9'
}

function escaped(line) {
  return line.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

function svgOf(typed, text) {
  const lines = [`$ ${typed}`, ...text.split('\n').flatMap(wrapped)]
  const width = Math.round(COLUMNS * CHARACTER + 2 * MARGIN)
  const height = lines.length * LINE + 2 * MARGIN
  const rows = lines.map((line, index) => {
    const y = MARGIN + (index + 1) * LINE - 4
    return `  <text x="${MARGIN}" y="${y}" fill="${colour(line)}" xml:space="preserve">${escaped(line)}</text>`
  })
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img">`,
    `  <title>${escaped(typed)}</title>`,
    `  <rect width="${width}" height="${height}" rx="8" fill="#0d1117"/>`,
    '  <g font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, monospace" font-size="12">',
    ...rows,
    '  </g>',
    '</svg>',
    '',
  ].join('\n')
}
