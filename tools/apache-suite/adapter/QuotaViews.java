package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.*;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Views of the quota managers. They show the limit that samsa applies to a client. */
final class QuotaViews {
  /** A kind of quota under Kafka's names. `scale` is the number of samsa's units in one of Kafka's. */
  private record Kind(String manager, String key, double scale) {}

  private static final List<Kind> KINDS = List.of(
      new Kind("produce", "producer_byte_rate", 1),
      new Kind("fetch", "consumer_byte_rate", 1),
      new Kind("request", "request_percentage", 10_000),
      new Kind("controllerMutation", "controller_mutation_rate", 1_000_000));

  private final Node node;

  QuotaViews(Node node) {
    this.node = node;
  }

  /** Kafka's class is a record, so it is built from a view for each component. */
  Object managers(Call call) throws Exception {
    if (!call.type().isRecord()) throw call.unanswered();
    Object[] managers = Arrays.stream(call.type().getRecordComponents())
        .map(part -> part.getType() == Optional.class ? Optional.empty() : Call.viewOf(part.getType(), each -> ofManager(part.getName(), each)))
        .toArray();
    return Reflection.create(call.type(), managers);
  }

  Object ofConnections(Call call) {
    return switch (call.name()) {
      case "connectionRateForIp" -> node.call("connectionRate", call.<InetAddress>arg(0).getHostAddress()).asInt(Integer.MAX_VALUE);
      case "maxConnectionsPerIpForIp" -> node.call("setting", "max.connections.per.ip").asInt();
      case "maxConnectionsPerIpOverrideForIp" -> call.optional(overrideOf(call.arg(0)));
      default -> throw call.unanswered();
    };
  }

  private Integer overrideOf(InetAddress address) {
    for (String override : node.call("setting", "max.connections.per.ip.overrides").asText().split(",")) {
      String[] hostAndLimit = override.split(":");
      if (List.of(address.getHostAddress(), address.getHostName()).contains(hostAndLimit[0])) return Integer.valueOf(hostAndLimit[1]);
    }
    return null;
  }

  private Object ofManager(String manager, Call call) {
    if (call.name().equals("upperBound")) {
      String setting = manager.equals("alterLogDirs") ? "replica.alter.log.dirs.io.max.bytes.per.second" : manager + ".replication.throttled.rate";
      return node.call("setting", setting).asLong(Long.MAX_VALUE);
    }
    if (!call.name().equals("quota")) throw call.unanswered();
    Kind kind = KINDS.stream().filter(each -> each.manager.equals(manager)).findFirst().orElseThrow(call::unanswered);
    String user = call.args()[0] instanceof KafkaPrincipal principal ? principal.getName() : call.arg(0);
    JsonNode limit = node.call("quota", kind.key, user, call.args()[1]);
    return Quota.upperBound(limit.isNull() ? Long.MAX_VALUE : limit.asDouble() / kind.scale);
  }
}
