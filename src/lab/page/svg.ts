/** Draws SVG from data. Elements are reused by key, and only differences are written to the document. */

export interface Shape {
  /** Unique among its siblings. */
  readonly key: string
  readonly tag: 'rect' | 'line' | 'text' | 'path'
  readonly attributes: Readonly<Record<string, string | number>>
  readonly text?: string
}

const NAMESPACE = 'http://www.w3.org/2000/svg'

export function newSvg(): SVGSVGElement {
  return Object.assign(document.createElementNS(NAMESPACE, 'svg'), { role: 'img' })
}

/** Updates an element's children to match these shapes, in this order. */
export function drawShapes(parent: SVGElement, shapes: readonly Shape[]): void {
  const present = new Map(Array.from(parent.children, (child) => [(child as SVGElement).dataset['key'], child]))
  let before: Element | null = parent.firstElementChild
  for (const shape of shapes) {
    let element = present.get(shape.key)
    present.delete(shape.key)
    if (element === undefined || element.localName !== shape.tag) {
      element?.remove()
      element = document.createElementNS(NAMESPACE, shape.tag)
      element.setAttribute('data-key', shape.key)
    }
    for (const [name, value] of Object.entries(shape.attributes)) {
      if (element.getAttribute(name) !== String(value)) element.setAttribute(name, String(value))
    }
    if (shape.text !== undefined && element.textContent !== shape.text) element.textContent = shape.text
    if (element === before) before = element.nextElementSibling
    else parent.insertBefore(element, before)
  }
  for (const left of present.values()) left.remove()
}
