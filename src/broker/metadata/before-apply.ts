/** The hook through which the simulator makes the apply of a metadata record fail. */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'

/**
 * Called with a metadata record's type before the record is applied to the controller's state or to the image. The
 * simulator injects failures by throwing a `MetadataError` from it.
 */
export type BeforeApply = (to: 'controller' | 'image', type: MetadataRecord['type']) => void
