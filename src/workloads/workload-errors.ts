/** Failures of a workload as a whole. The failure of a single operation is recorded in the history instead. */

/** A liveness failure: something did not finish although no fault was active. */
export class WorkloadStuck extends Error {
  override readonly name = 'WorkloadStuck'
  readonly code = 'WORKLOAD_STUCK'
}

/** The plan has an operation that the workload does not know, or that belongs to another kind of actor. */
export class UnknownOperationKind extends Error {
  override readonly name = 'UnknownOperationKind'
  readonly code = 'UNKNOWN_OPERATION_KIND'

  constructor(workload: string, kind: string) {
    super(
      `The workload ${workload} has no operation of the kind "${kind}". The plan was written for another workload or version.`,
    )
  }
}
