/**
 * A broker's registration, in the image and at the controller: its registration record with all later changes applied.
 * It is immutable and its content decides its record version, so equal registrations compare equal whatever their age.
 */

import type { MetadataRecord } from '../../protocol/metadata-records/table.ts'

type RecordOf<T extends MetadataRecord['type']> = Extract<MetadataRecord, { readonly type: T }>

/** A registered broker. Its `brokerEpoch` is the offset of its registration. While `fenced`, it leads no partitions. */
export type BrokerImage = RecordOf<'RegisterBrokerRecord'>

/** Version 4 is used only if needed, because Kafka 4.2 must be able to read the snapshots of a cluster below level 30. */
export function brokerOf(record: RecordOf<'RegisterBrokerRecord'>): BrokerImage {
  return { ...record, version: record.cordonedLogDirs === null ? 3 : 4 }
}

/** The registration after it was fenced, unfenced, or changed. */
export function changedBroker(
  broker: BrokerImage,
  record: RecordOf<'FenceBrokerRecord' | 'UnfenceBrokerRecord' | 'BrokerRegistrationChangeRecord'>,
): BrokerImage {
  if (record.type === 'FenceBrokerRecord') return { ...broker, fenced: true }
  if (record.type === 'UnfenceBrokerRecord') return { ...broker, fenced: false }
  return brokerOf({
    ...broker,
    fenced: record.fenced === 0 ? broker.fenced : record.fenced > 0,
    inControlledShutdown: broker.inControlledShutdown || record.inControlledShutdown > 0,
    logDirs: record.logDirs.length === 0 ? broker.logDirs : record.logDirs,
    cordonedLogDirs: record.cordonedLogDirs ?? broker.cordonedLogDirs,
  })
}

/** The broker's endpoint for the named listener, if it has one. */
export function endpointAt(
  broker: Pick<BrokerImage, 'endPoints'> | undefined,
  listener: string,
): BrokerImage['endPoints'][number] | undefined {
  return broker?.endPoints.find(({ name }) => name === listener)
}

/** Whether a broker may lead and be added to an ISR. */
export function isActive(broker: BrokerImage | undefined): boolean {
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
}

/** Whether all log directories of a broker are cordoned, so that it gets no new replicas. KIP-1066. */
export function isCordoned({ logDirs, cordonedLogDirs }: BrokerImage): boolean {
  return cordonedLogDirs !== null && logDirs.length > 0 && logDirs.every((id) => cordonedLogDirs.includes(id))
}
