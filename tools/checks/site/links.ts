/** Follows the links of a built site, as a static host would. */

const ORIGIN = 'http://site.invalid'
/** A slide's number or a scene of the lab, which the page's script reads. */
const ROUTE = /^#(\/\d+$|lesson=)/

/**
 * Returns each dead link or anchor, and each resource that a page loads from another host. `files` has the text of every
 * page, and an empty text for every other file, by the path at which it is served.
 */
export function brokenLinks(files: ReadonlyMap<string, string>): readonly string[] {
  return [...files].flatMap(([path, html]) => {
    const markup = html.replace(/(<script[^>]*>).*?<\/script>/gs, '$1')
    return [...markup.matchAll(/<(\w+)\b[^<>]*? (?:href|src)="([^"]*)"/g)]
      .filter(([, tag, link]) => {
        const { origin, protocol, pathname, hash } = new URL(link!, ORIGIN + path)
        if (origin !== ORIGIN) return tag !== 'a' && protocol !== 'data:'
        const target = files.get(decodeURIComponent(pathname).replace(/\/$/, '/index.html'))
        if (target === undefined) return true
        return hash !== '' && !ROUTE.test(hash) && !target.includes(` id="${decodeURIComponent(hash.slice(1))}"`)
      })
      .map(([, , link]) => `${path} → ${link}`)
  })
}
