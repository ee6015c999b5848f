#!/bin/sh
# Checks that the broker responds on its first listener for clients. A controller-only node has none, and always passes.
# The check has no credentials, so a listener with TLS or SASL only has to accept a connection.
set -eu

# Under --control a test stops brokers on purpose, and the requests of a check would use up its scripts.
[ -z "${SAMSA_CONTROL_TOKEN:-}" ] || exit 0

. "$(dirname "$0")/listeners.sh"
controllers=${KAFKA_CONTROLLER_LISTENER_NAMES:-${KAFKA_CFG_CONTROLLER_LISTENER_NAMES:-CONTROLLER}}
protocols=${KAFKA_LISTENER_SECURITY_PROTOCOL_MAP:-${KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:-SSL:SSL,SASL_SSL:SASL_SSL,SASL_PLAINTEXT:SASL_PLAINTEXT}}

for listener in $(echo "${listeners:-PLAINTEXT://:9092}" | tr , ' '); do
  case ",$controllers," in *",${listener%%:*},"*) continue ;; esac
  address=${listener#*://}
  case ${address%:*} in '' | 0.0.0.0 | '[::]') address=localhost:${address##*:} ;; esac
  if echo "$protocols" | tr -d ' ' | tr , '\n' | grep -qiE "^${listener%%:*}:(SSL|SASL_)"; then
    exec node -e 'const socket = net.connect(process.argv[2], process.argv[1], () => socket.destroy())' \
      "$(echo "${address%:*}" | tr -d '[]')" "${address##*:}"
  fi
  exec node "$(dirname "$0")/../bin/samsa.js" topics --bootstrap "$address"
done
