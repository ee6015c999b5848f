package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import com.yammer.metrics.core.*;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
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

  /** These need more. Some would pass by what Kafka's constructors register, or because they expect a metric to be absent. */
  private static final Pattern TESTS_OF_METRICS = Pattern.compile("kafka\\.(metrics\\.Metrics|api\\.(User|ClientId)+Quota)Test#");

  /** The metrics of one server, at this moment. */
  static Metrics of(Node node) {
    noteReading();
    JsonNode meters = node.call("meters");
    Metrics metrics = new Metrics();
    AUTHENTICATIONS.forEach((counter, name) ->
        metrics.addMetric(metrics.metricName(name, "socket-server-metrics"), constant(meters.get("authentications").get(counter).asDouble())));
    return metrics;
  }

  /** Updates the registry that all servers of a JVM share, whenever it is asked for. */
  public static void fill(MetricsRegistry registry) {
    var caller = StackWalker.getInstance().walk(frames -> frames.skip(2).findFirst()).orElseThrow();
    // Kafka's constructors ask for it too, and the harnesses empty it.
    if (!caller.getClassName().contains("Test") || caller.getMethodName().contains("clearYammerMetrics")) return;
    noteReading();
    List<JsonNode> meters = Node.running().stream().map(node -> node.call("meters")).toList();
    if (meters.isEmpty()) return;
    double expired = meters.stream().mapToDouble(each -> each.at("/authentications/expiredConnections").asDouble()).sum();
    registry.newGauge(renewed(registry, "kafka.network", "SocketServer", "ExpiredConnectionsKilledCount"), new Gauge<Double>() {
      @Override
      public Double value() {
        return expired;
      }
    });
    long unclean = meters.stream().mapToLong(each -> each.get("uncleanElections").asLong()).sum();
    registry.newMeter(renewed(registry, "kafka.controller", "ControllerStats", "UncleanLeaderElectionsPerSec"), "elections", TimeUnit.SECONDS).mark(unclean);
  }

  private static void noteReading() {
    if (TESTS_OF_METRICS.matcher(Findings.method()).lookingAt()) throw Findings.object("the test is about the metrics of JMX");
    Findings.note("the test reads the broker's metrics");
  }

  /** Removes the metric's previous value, and returns its name. */
  private static MetricName renewed(MetricsRegistry registry, String group, String type, String metric) {
    MetricName name = new MetricName(group, type, metric, null, group + ":type=" + type + ",name=" + metric);
    registry.removeMetric(name);
    return name;
  }

  private static Measurable constant(double value) {
    return (config, now) -> value;
  }
}
