/** The references `${name}` and `${name:default}` in files of configuration. They may be nested, and may lead to further ones. */

/** The part of a text that is looked at next: a reference's start or end, a brace, or what lies between. */
const TOKEN = /\$\{|[{}]|[^${}]+|\$/g
/** Values that refer to each other could double with each step, or never end. */
const LOOK_UPS_MAX = 200
const LENGTH_MAX = 2 ** 16

export type LookUp = (name: string) => string | undefined

/** An unknown name without a default is empty. Outside Java, `${name:-default}` means what it does in a shell. */
export function resolved(text: string, lookUp: LookUp, file = 'application.properties'): string {
  const mark = /\.properties$|(^|[\\/])(application|bootstrap)[\w-]*\.ya?ml$/.test(file) ? /:/ : /:-?/
  let lookUps = 0
  const valueFor = (reference: string) => {
    const { 0: found = '', index = reference.length } = mark.exec(reference) ?? {}
    const value = ++lookUps > LOOK_UPS_MAX ? '' : lookUp(reference.slice(0, index))
    return value === undefined ? reference.slice(index + found.length) : filled(value, valueFor).slice(0, LENGTH_MAX)
  }
  return filled(text, valueFor)
}

/** Replaces the inner references first. One that is not closed stays as it is. */
function filled(text: string, valueFor: (reference: string) => string): string {
  if (!text.includes('${')) return text
  const open = [{ mark: '', text: '' }]
  for (const [token] of text.matchAll(TOKEN)) {
    if (token === '${' || token === '{') open.push({ mark: token, text: '' })
    else if (token !== '}' || open.length === 1) open.at(-1)!.text += token
    else {
      const inner = open.pop()!
      open.at(-1)!.text += inner.mark === '{' ? `{${inner.text}}` : valueFor(inner.text)
    }
  }
  return open.map((each) => each.mark + each.text).join('')
}
