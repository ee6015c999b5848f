/** A broker leaves the partitions and replicas of an automatic topic to the controller. */

import type { Mutant } from './mutant.ts'

export const automaticTopicIgnoresItsBroker: Mutant = {
  name: 'samsa-automatic-topic-ignores-its-broker',
  story:
    'An operator sets the default replication factor on the brokers only. Automatic topics get the one replica that the controller has as its default.',
  source: 'a bug that samsa had',
  fault: 'none: the settings of the nodes differ',
  topology: { controllers: 1, brokers: 3, features: { administration: true } },
  invariants: ['S32 automatic topics have the defaults of their broker'],
  replace: () => ({ metadata: { automaticCount: () => -1 } }),
}
