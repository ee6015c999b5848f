# A policy for "samsa what-if --policy". what-if.yml runs it.
rules:
  - name: a zone's outage or a rolling restart stops writes for less than a minute
    kinds: [rack-outage, rolling-restart]
    longestPause: { writes: 1m }
  - name: one failure loses no record
    never: [lost]
exempt:
  - topics: [metrics-*]
    rules: [one failure loses no record]
    because: the next sample replaces a lost one
