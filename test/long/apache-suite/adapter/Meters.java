package samsa;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.yammer.metrics.core.*;
import java.net.URLEncoder;
import java.util.*;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.metrics.Measurable;
import org.apache.kafka.common.metrics.Metrics;

/** Shows those of samsa's counters that tests of other features read in passing, under the names of Kafka's metrics. */
public final class Meters {
  private static final Map<String, String> AUTHENTICATIONS = Map.of(
      "successful", "successful-authentication-total",
      "failed", "failed-authentication-total",
      "reauthenticated", "successful-reauthentication-total",
      "failedReauthentications", "failed-reauthentication-total",
      "expiredConnections", "expired-connections-killed-count");

  /** The metrics of one server, at this moment. */
  static Metrics of(Node node) {
    Findings.note("the test reads the broker's metrics");
    JsonNode meters = node.call("meters");
    Metrics metrics = new Metrics();
    AUTHENTICATIONS.forEach((counter, name) ->
        metrics.addMetric(metrics.metricName(name, "socket-server-metrics"), constant(meters.get("authentications").get(counter).asDouble())));
    for (JsonNode usage : meters.get("quotas")) {
      JsonNode quota = usage.get("quota");
      var tags = Map.of("user", URLEncoder.encode(quota.get("user").asText(), UTF_8).replace("+", "%20"), "client-id", quota.get("clientId").asText());
      double throttleMs = usage.get("throttleMs").asDouble();
      for (QuotaViews.Kind kind : QuotaViews.KINDS) {
        if (!kind.key().equals(quota.get("key").asText())) continue;
        metrics.addMetric(metrics.metricName(kind.rateMetric(), kind.metricGroup(), tags), constant(usage.get("perSecond").asDouble() / kind.scale()));
        // Kafka's mean of no values is not a number.
        metrics.addMetric(metrics.metricName("throttle-time", kind.metricGroup(), tags), constant(throttleMs == 0 ? Double.NaN : throttleMs));
      }
    }
    return metrics;
  }

  /** Updates the registry that all servers of a JVM share, whenever it is asked for. */
  public static void fill(MetricsRegistry registry) {
    if (!isReadByTest()) return;
    Findings.note("the test reads the broker's metrics");
    List<JsonNode> meters = Node.running().stream().map(node -> node.call("meters")).toList();
    double expired = meters.stream().mapToDouble(each -> each.at("/authentications/expiredConnections").asDouble()).sum();
    registry.newGauge(renewed(registry, "kafka.network", "SocketServer", "ExpiredConnectionsKilledCount"), new Gauge<Double>() {
      @Override
      public Double value() {
        return expired;
      }
    });
    long unclean = meters.stream().mapToLong(each -> each.get("uncleanElections").asLong()).sum();
    registry.newMeter(renewed(registry, "kafka.controller", "ControllerStats", "UncleanLeaderElectionsPerSec"), "elections", TimeUnit.SECONDS).mark(unclean);
    for (String request : List.of("Produce", "FetchConsumer")) {
      Histogram times = registry.newHistogram(renewed(registry, "kafka.network", "RequestMetrics", "ThrottleTimeMs,request=" + request), false);
      for (JsonNode each : meters) times.update(each.get("throttleMsMax").path(request).asLong());
    }
  }

  /** The harnesses also ask for the registry, to empty it. */
  private static boolean isReadByTest() {
    var caller = StackWalker.getInstance().walk(frames -> frames.skip(3).findFirst()).orElseThrow();
    return caller.getClassName().contains("Test") && !caller.getMethodName().contains("clearYammerMetrics");
  }

  /** Removes the metric's previous value, and returns its name. */
  private static MetricName renewed(MetricsRegistry registry, String group, String type, String nameAndTags) {
    MetricName name = new MetricName(group, type, nameAndTags.split(",")[0], null, group + ":type=" + type + ",name=" + nameAndTags);
    registry.removeMetric(name);
    return name;
  }

  private static Measurable constant(double value) {
    return (config, now) -> value;
  }
}
