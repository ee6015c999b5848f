/** XML Schemas for the registry. `libxml.ts` checks them, in a thread of its own. */

import type { SchemaFormat } from '../../../registry/formats/format.ts'
import { checkXml } from './libxml.ts'
import { XmlThread } from './xml-thread.ts'

const thread = new XmlThread()
/** A worker cannot load TypeScript, so the sources run the check in this thread. */
const check: typeof checkXml = import.meta.url.endsWith('.js') ? (work) => thread.check(work) : checkXml

export const xmlFormat: SchemaFormat = {
  whyIncomparable: 'XML Schema has no rules for reading data that was written with another schema',
  read(schema, { dependencies, isNew }) {
    if (isNew) check({ schema, dependencies })
    return { text: schema }
  },
  validate: (message, schema, dependencies) => check({ schema, dependencies, message }),
}
