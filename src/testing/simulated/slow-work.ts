/** Work such as compiling can block a thread for long. It publishes here as it goes, so that it is not taken for an endless loop. */

import { channel } from 'node:diagnostics_channel'

export const slowWork = channel('samsa:slow-work')
