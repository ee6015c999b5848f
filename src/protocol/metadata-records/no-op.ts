/**
 * NoOpRecord (type 20): has no effect. An idle controller writes it so that a replica's lag can be measured (KIP-835).
 *
 * Version 0 only.
 */

import { message } from '../schema.ts'

/** The record's schema. */
export const noOpRecord = message({ name: 'NoOpRecord', apiKey: 20, versions: '0', flexible: '0+' }, {})
