package samsa;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.controller.QuorumController;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.raft.LeaderAndEpoch;

/** The objects that a test reaches from a server. Those of logs, quotas and the controller have their own files. */
final class ServerViews {
  private final Node node;

  ServerViews(Node node) {
    this.node = node;
  }

  Object answer(Call call) throws Exception {
    return switch (call.name()) {
      case "socketServer", "dataPlaneRequestProcessor", "lifecycleManager", "registrationsPublisher" -> call.view(this::answer);
      case "raftManager" -> call.view(this::ofQuorum);
      // A stopped server has none, and the harnesses then do not wait for its metadata.
      case "loader" -> node.isRunning() ? call.view(this::ofQuorum) : null;
      case "groupCoordinator", "groupConfigManager", "transactionCoordinator" -> call.view(this::ofCoordinator);
      case "replicaManager", "logManager" -> call.view(new LogViews(node)::answer);
      case "controller" -> Call.viewOf(QuorumController.class, new ControllerViews(node)::ofController);
      case "authorizer", "authorizerPlugin" -> new ControllerViews(node).authorizer(call);
      case "quotaManagers", "quotas" -> new QuotaViews(node).managers(call);
      case "connectionQuotas" -> call.view(new QuotaViews(node)::ofConnections);
      // All clients have the same address.
      case "connectionCount" -> status().get("connections").asInt();
      case "credentialProvider" -> credentialProvider(call);
      case "metadataCache" -> node.metadata.cacheView();
      case "controllers" -> node.metadata.image().cluster().controllers();
      case "metrics" -> Meters.of(node);
      case "config" -> node.settings.config;
      case "brokerId" -> node.settings.config.nodeId();
      case "brokerEpoch" -> status().get("brokerEpoch").asLong();
      case "boundPort" -> port(call.arg(0));
      // The start of a samsa node ends when it is unfenced.
      case "initialUnfenceFuture" -> completedFuture(null);
      case "isConsumerGroupProtocolEnabled" ->
          node.settings.config.getList("group.coordinator.rebalance.protocols").contains("consumer")
              && node.metadata.image().features().finalizedVersions().getOrDefault("group.version", (short) 0) > 0;
      default -> throw call.unanswered();
    };
  }

  private int port(ListenerName listener) {
    node.principals.update();
    String name = listener.value().toUpperCase(Locale.ROOT);
    int port = node.call("port", name).asInt(node.settings.ports.getOrDefault(name, 0));
    if (port == 0) throw new KafkaException("the node has no listener " + name);
    return port;
  }

  private Object ofQuorum(Call call) throws Exception {
    return switch (call.name()) {
      case "raftLog", "replicatedLog", "client" -> call.view(this::ofQuorum);
      case "lastAppliedOffset" -> status().path("appliedEnd").asLong() - 1;
      case "endOffset" -> Reflection.create(call.type(), status().path("logEnd").asLong());
      case "leaderAndEpoch" -> {
        JsonNode leader = status().path("leader");
        int id = leader.path("leaderId").asInt(-1);
        yield new LeaderAndEpoch(id < 0 ? OptionalInt.empty() : OptionalInt.of(id), leader.path("epoch").asInt());
      }
      default -> throw call.unanswered();
    };
  }

  private Object ofCoordinator(Call call) {
    switch (call.name()) {
      // The harnesses create the internal topics themselves, with these settings.
      case "groupMetadataTopicConfigs", "transactionStateTopicConfigs":
        Properties settings = new Properties();
        settings.put("cleanup.policy", "compact");
        return settings;
      case "groupConfig":
        JsonNode group = node.call("groupSettings", call.args());
        return call.optional(group.isNull() ? null : new GroupConfig(Host.textsOf(group)));
      default:
        throw call.unanswered();
    }
  }

  /** The cache is a field of the provider, so the provider is Kafka's own, with a view in that field. */
  private Object credentialProvider(Call call) throws Exception {
    Object provider = org.objenesis.ObjenesisHelper.newInstance(call.type());
    var field = call.type().getDeclaredField("credentialCache");
    field.setAccessible(true);
    field.set(provider, Call.viewOf(CredentialCache.class, ofMechanism -> ofMechanism.view(ofUser -> {
      if (!ofUser.name().equals("get")) throw ofUser.unanswered();
      var users = node.metadata.image().scram().mechanisms().getOrDefault(ScramMechanism.fromMechanismName(ofMechanism.arg(0)), Map.of());
      var stored = users.get(ofUser.<String>arg(0));
      return stored == null ? null : new ScramCredential(stored.salt(), stored.storedKey(), stored.serverKey(), stored.iterations());
    })));
    return provider;
  }

  private JsonNode status() {
    return node.call("status");
  }
}
