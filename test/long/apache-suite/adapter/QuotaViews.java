package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import org.apache.kafka.common.metrics.Quota;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Views of the quota managers. They show the limit that samsa applies to a client. */
final class QuotaViews {
  /** A kind of quota under Kafka's names. `scale` is the number of samsa's units in one of Kafka's. */
  record Kind(String manager, String key, String metricGroup, String rateMetric, double scale) {}

  static final List<Kind> KINDS = List.of(
      new Kind("produce", "producer_byte_rate", "Produce", "byte-rate", 1),
      new Kind("fetch", "consumer_byte_rate", "Fetch", "byte-rate", 1),
      new Kind("request", "request_percentage", "Request", "request-time", 10_000));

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

  private Object ofManager(String manager, Call call) {
    if (call.name().equals("upperBound") && !manager.equals("alterLogDirs"))
      return Long.parseLong(node.call("setting", manager + ".replication.throttled.rate").asText());
    if (!call.name().equals("quota")) throw call.unanswered();
    Kind kind = KINDS.stream().filter(each -> each.manager.equals(manager)).findFirst().orElseThrow(call::unanswered);
    String user = call.args()[0] instanceof KafkaPrincipal principal ? principal.getName() : call.arg(0);
    JsonNode limit = node.call("quota", kind.key, user, call.args()[1]);
    return Quota.upperBound(limit.isNull() ? Long.MAX_VALUE : limit.asDouble() / kind.scale);
  }
}
