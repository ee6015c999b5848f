/** The steps that a tutorial asks of its reader. `follow.ts` describes how a page states them. */

export type Step =
  | { readonly kind: 'write'; readonly path: string; readonly text: string }
  | { readonly kind: 'edit'; readonly path: string; readonly before: string; readonly after: string }
  | { readonly kind: 'read'; readonly path: string; readonly shown: string }
  | { readonly kind: 'run'; readonly command: string; readonly shown: string; readonly exitCode: number }

const BLOCK = /(?:^<!-- (\w+): (.+) -->\n+)?^```(\w*)\n([\s\S]*?)^```$/gm

/** Returns the steps in the order of the page. @throws if a block would go unchecked without a reason. */
export function stepsOf(page: string): readonly Step[] {
  if (/^[ >]+```/m.test(page)) throw new Error('An indented or quoted block cannot be followed.')
  return [...page.matchAll(BLOCK)].flatMap(({ 1: mark, 2: value = '', 3: language, 4: text = '', index }): Step[] => {
    if (mark === 'skip') return []
    if (language === 'console' && (mark ?? 'exit') === 'exit') return commandsOf(text, Number(value))
    if (mark !== 'file' && mark !== 'shows') throw new Error(`This block needs the mark file, shows or skip:\n${text}`)
    if (!page.slice(0, index).includes(`\`${value}\``)) throw new Error(`The text does not name the file ${value}.`)
    if (mark === 'shows') return [{ kind: 'read', path: value, shown: text }]
    if (language !== 'diff') return [{ kind: 'write', path: value, text }]
    return [{ kind: 'edit', path: value, before: linesWithout('+', text), after: linesWithout('-', text) }]
  })
}

function commandsOf(block: string, lastExitCode: number): Step[] {
  const [before, ...parts] = block.split(/^\$ /m)
  if (before !== '') throw new Error(`This output has no command:\n${before}`)
  return parts.map((part, index) => {
    const [command = '', ...output] = part.split('\n')
    return { kind: 'run', command, shown: output.join('\n'), exitCode: index === parts.length - 1 ? lastExitCode : 0 }
  })
}

function linesWithout(sign: '+' | '-', diff: string): string {
  const lines = diff.split('\n').filter((line) => !line.startsWith(sign))
  return lines.map((line) => line.slice(1)).join('\n')
}
