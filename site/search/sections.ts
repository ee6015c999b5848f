/** Cuts a rendered page into what the search finds: one section for each heading. */

export interface Section {
  /** The address, relative to the site's base. */
  readonly id: string
  readonly page: string
  readonly heading: string
  /** The options and settings that the section's tables define. */
  readonly names: string
  /** One line for each paragraph, list item or row. */
  readonly text: string
}

const ENTITIES: Readonly<Record<string, string>> = { lt: '<', gt: '>', amp: '&', quot: '"', '#39': "'" }

export function sectionsOf(address: string, html: string): readonly Section[] {
  const main = /<main.*<\/main>/s.exec(html)?.[0] ?? ''
  const parts = [...main.matchAll(/<h[1-3] id="([^"]*)"[^>]*>(.*?)<\/h[1-3]>(.*?)(?=<h[1-3] |$)/gs)]
  return parts.map(([, anchor, heading = '', body = '']) => ({
    id: `${address}#${anchor}`,
    page: textOf(parts[0]![2]!),
    heading: textOf(heading),
    names: [...body.matchAll(/<tr><td>(?:<a id[^>]*><\/a> )?<code>(.*?)<\/td>/g)]
      .map(([, cell]) => textOf(cell!).replace(/ [<[].*/, ''))
      .join(' '),
    text: textOf(body),
  }))
}

function textOf(html: string): string {
  return html
    .replace(/<a class="header-anchor".*?<\/a>|<span class="lang">.*?<\/span>|<thead>.*?<\/thead>/gs, '')
    .replace(/\s+|<\/td>/g, ' ')
    .replace(/<\/(p|li|tr|pre|h\d)>/g, '\n')
    .replace(/<[^>]*>/g, '')
    .replace(/&([#\w]+);/g, (entity, name: string) => ENTITIES[name] ?? entity)
    .trim()
}
