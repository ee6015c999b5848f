#!/bin/sh
# Checks that the broker responds on its first listener for clients. A controller-only node has none, and always passes.
set -eu

. "$(dirname "$0")/listeners.sh"
controllers=${KAFKA_CONTROLLER_LISTENER_NAMES:-${KAFKA_CFG_CONTROLLER_LISTENER_NAMES:-CONTROLLER}}

for listener in $(echo "${listeners:-PLAINTEXT://:9092}" | tr , ' '); do
  case ",$controllers," in *",${listener%%:*},"*) continue ;; esac
  address=${listener#*://}
  case ${address%:*} in '' | 0.0.0.0 | '[::]') address=localhost:${address##*:} ;; esac
  exec node "$(dirname "$0")/../bin/samsa.js" topics --bootstrap "$address"
done
