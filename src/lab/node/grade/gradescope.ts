/** The `results.json` of a Gradescope autograder. */

interface GradescopeTest {
  readonly name: string
  readonly score: number
  readonly max_score: number
  readonly output: string
}

/** `lines` are shown above the tests. */
export function gradescopeResults(lines: readonly string[], graded: readonly GradescopeTest[]): string {
  const tests = graded.map((test) => ({ ...test, visibility: 'visible' }))
  // Names and file names come from students, and Gradescope's other formats interpret HTML.
  const formats = { output_format: 'text', test_output_format: 'text' }
  return `${JSON.stringify({ output: lines.join('\n'), ...formats, tests }, null, 2)}\n`
}
