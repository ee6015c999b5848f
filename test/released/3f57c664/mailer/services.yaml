input: orders:1
output: [mails]
topic: [accepted]
sample: orders.jsonl
expect: at-least-once
only: refuse-output
settle: 1s
may-exit: true
services:
  shop:
    command: [node, mailer.mjs]
    cwd: .
    env: { OUTPUT: accepted }
  mailer:
    command: node mailer.mjs
    env: { INPUT: accepted }
