/** Text as HTML. */

/** Escapes what would be markup; safe in content and in quoted attributes. */
export function escapeHtml(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`)
}

/** Escapes prose, and prevents line breaks within a number such as 16 900. */
export function prose(text: string): string {
  return escapeHtml(text).replace(/(?<=\d) (?=\d{3}(?!\d))/g, '\u00a0')
}

/** A table with two columns: name and count. */
export function countTable(caption: string, rows: readonly (readonly [name: string, count: string])[]): string {
  const body = rows.map(
    ([name, count]) => `<tr><td>${escapeHtml(name)}</td><td class="n">${escapeHtml(count)}</td></tr>`,
  )
  return `<table tabindex="0"><caption>${escapeHtml(caption)}</caption><tbody>${body.join('\n')}</tbody></table>`
}
