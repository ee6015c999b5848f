package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import kafka.server.*;
import org.apache.kafka.metadata.BrokerState;

/** The samsa node behind a BrokerServer, a ControllerServer, or both. It starts and stops when they would. */
public final class Node {
  private static final Map<SharedServer, Node> nodes = new ConcurrentHashMap<>();
  private static final AtomicInteger lastNumber = new AtomicInteger();

  final Settings settings;
  final Principals principals = new Principals(this);
  final Metadata metadata = new Metadata(this);
  private final ServerViews views = new ServerViews(this);
  /** The test that has created it. */
  private final String method = Findings.method();
  private final int number = lastNumber.incrementAndGet();
  private final Map<KafkaConfig, Map<String, String>> shownSettings = new IdentityHashMap<>();
  /** Kafka can stop the broker of a combined node alone. In samsa, it only leaves the cluster. */
  private volatile boolean hasBrokerLeft;

  private Node(SharedServer shared) {
    settings = new Settings(shared);
  }

  public static Node of(SharedServer shared) {
    return nodes.computeIfAbsent(shared, Node::new);
  }

  static List<Node> running() {
    return nodes.values().stream().filter(Node::isRunning).toList();
  }

  static void closeAll() {
    Host.call(0, "closeAll");
    nodes.clear();
  }

  /** The body of each method that `Patches` replaces. */
  public Object answer(Object server, String name, Class<?> type, Object[] args) throws Exception {
    switch (name) {
      case "startup":
        start();
        if (server instanceof ControllerServer controller) controller.socketServerFirstBoundPortFuture().complete(settings.controllerPort());
        return null;
      case "shutdown":
        hasBrokerLeft = settings.isController && server instanceof BrokerServer;
        call(hasBrokerLeft ? "leave" : "stop");
        return null;
      case "awaitShutdown":
        while (server instanceof BrokerServer ? isServing() : isRunning()) Thread.sleep(20);
        return null;
      case "isShutdown":
        return !isServing();
      case "brokerState":
        // Kafka's broker stays in SHUTTING_DOWN after it has stopped.
        return isServing() ? BrokerState.RUNNING : call("status").isNull() ? BrokerState.NOT_RUNNING : BrokerState.SHUTTING_DOWN;
      default:
        return views.answer(new Call(server.getClass(), name, type, args));
    }
  }

  /** Makes a server's configuration show the dynamic settings that the node has applied. */
  public void refresh(KafkaConfig config) {
    synchronized (shownSettings) {
      Map<String, String> dynamic = dynamicSettings();
      if (dynamic.equals(shownSettings.getOrDefault(config, Map.of()))) return;
      Map<String, Object> all = new HashMap<>(settings.given);
      all.putAll(dynamic);
      config.updateCurrentConfig(new KafkaConfig(all, false));
      shownSettings.put(config, dynamic);
    }
  }

  Map<String, String> dynamicSettings() {
    return Host.textsOf(call("dynamicSettings"));
  }

  JsonNode call(String name, Object... args) {
    return Host.call(number, name, args);
  }

  boolean isRunning() {
    return call("isRunning").asBoolean();
  }

  private boolean isServing() {
    return isRunning() && !hasBrokerLeft;
  }

  private synchronized void start() throws Exception {
    if (isServing()) return;
    call("stop");
    Findings.usedNode();
    Properties properties = settings.forStart();
    PlugIns.replaceWithSettings(properties);
    principals.replaceBuilders(properties);
    try {
      call("start", Settings.write(properties));
    } catch (IllegalStateException refusal) {
      String message = refusal.getMessage().replaceAll("\\S+\\.properties, line \\d+: ", "");
      // A harness gives up at the first refusal, so those of other nodes can arrive during the next test.
      if (method.equals(Findings.method())) Findings.note("samsa did not start: " + message);
      throw new IllegalStateException("samsa did not start");
    }
    hasBrokerLeft = false;
  }
}
