/** The error for a metadata record with an unknown type or version, which a newer Kafka version must have written. */

import { ProtocolError } from '../protocol-error.ts'

/** Has the record's type and version. Its `code` is `UNSUPPORTED_VERSION`. */
export class UnknownMetadataRecord extends ProtocolError {
  /** The type number, which may be a known one. */
  readonly recordType: number
  readonly recordVersion: number

  constructor(recordType: number, recordVersion: number, position: number) {
    super('UNSUPPORTED_VERSION', position, `a metadata record of type ${recordType} in version ${recordVersion}`)
    this.recordType = recordType
    this.recordVersion = recordVersion
  }
}
