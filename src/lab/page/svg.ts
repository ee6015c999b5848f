/** Draws SVG from data. Elements are reused by key, and only differences are written to the document. */

import type { Shape } from '../motion/shape.ts'

const NAMESPACE = 'http://www.w3.org/2000/svg'

export function newSvg(): SVGSVGElement {
  return Object.assign(document.createElementNS(NAMESPACE, 'svg'), { role: 'img' })
}

/** Updates an element's children to match these shapes, in this order. */
export function drawShapes(parent: SVGElement, shapes: readonly Shape[]): void {
  const present = new Map(Array.from(parent.children, (child) => [(child as SVGElement).dataset['key'], child]))
  const keys = new Set<string | undefined>(shapes.map(({ key }) => key))
  // Removing comes first, so that the other elements stay in place and keep the focus.
  for (const [key, child] of present) if (!keys.has(key)) child.remove()
  let before: Element | null = parent.firstElementChild
  for (const shape of shapes) {
    let element = present.get(shape.key)
    if (element === undefined || element.localName !== shape.tag) {
      if (element === before) before = element.nextElementSibling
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
}
