#!/bin/sh
# The entry point: a broker that is configured by KAFKA_… variables, as in Kafka's images. Arguments are passed to samsa up.
# If no variable names a listener, the broker listens on all interfaces and advertises localhost:9092.
# As in Apache's image, a mounted server.properties is read too, and the variables override it.
set -eu

. "$(dirname "$0")/listeners.sh"
config=/mnt/shared/config/server.properties
if [ -f "$config" ]; then
  set -- --config "$config" "$@"
fi
if [ -n "$listeners" ]; then
  export KAFKA_LISTENERS="$listeners"
elif [ ! -f "$config" ]; then
  set -- --host 0.0.0.0 --advertise localhost "$@"
fi

# exec replaces this shell, so that the broker receives the container's signals.
exec node "$(dirname "$0")/../bin/samsa.js" up --env "$@"
