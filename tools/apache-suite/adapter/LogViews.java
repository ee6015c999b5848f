package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.File;
import java.util.*;
import kafka.cluster.Partition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.metadata.*;
import org.apache.kafka.storage.internals.checkpoint.PartitionMetadataFile;
import org.apache.kafka.storage.internals.log.*;

/** Views of the replica manager and the log manager, and of their partitions, logs and segments. A test cannot write to a log. */
final class LogViews {
  private static final int SEGMENT_BYTES_MIN = 1 << 20;
  private final Node node;

  LogViews(Node node) {
    this.node = node;
  }

  Object answer(Call call) throws Exception {
    return switch (call.name()) {
      case "logManager", "producerStateManagerConfig" -> call.view(this::answer);
      case "metadataCache" -> node.metadata.cacheView();
      case "liveLogDirs" -> call.collection(List.of(node.settings.directory));
      case "onlinePartition", "getPartitionOrException" -> call.optional(new Replica(call.arg(0)).partition());
      case "localLog", "localLogOrException" -> call.optional(new Replica(call.arg(0)).log());
      // The second argument asks for the copy that is moving to another directory.
      case "getLog" -> call.optional(call.args().length > 1 && call.<Boolean>arg(1) ? null : new Replica(call.arg(0)).log());
      case "getLog$default$2" -> false;
      case "logsByTopic" -> call.collection(logsOf(call.arg(0)));
      case "initialDefaultConfig", "currentDefaultConfig" -> configOf(node.call("defaultLogSettings"), Set.of());
      case "producerIdExpirationMs" -> node.call("setting", "producer.id.expiration.ms").asInt();
      case "transactionVerificationEnabled" -> node.call("setting", "transaction.partition.verification.enable").asBoolean();
      case "checkpointHighWatermarks" -> node.isRunning() ? node.call("checkpointHighWatermarks") : null;
      default -> throw call.unanswered();
    };
  }

  private List<Object> logsOf(String topic) throws Exception {
    List<Object> logs = new ArrayList<>();
    for (int index : node.metadata.image().topics().getTopic(topic).partitions().keySet())
      logs.add(new Replica(new TopicPartition(topic, index)).log());
    logs.removeIf(Objects::isNull);
    return logs;
  }

  private static LogConfig configOf(JsonNode settings, Set<String> overridden) {
    Map<String, String> values = Host.textsOf(settings);
    // Kafka's class accepts a small size only under another name.
    if (Long.parseLong(values.get("segment.bytes")) < SEGMENT_BYTES_MIN) values.put("internal.segment.bytes", values.remove("segment.bytes"));
    return new LogConfig(values, overridden);
  }

  private final class Replica {
    private final TopicPartition id;
    private final File directory;

    Replica(TopicPartition id) {
      this.id = id;
      directory = new File(node.settings.directory, id.toString());
    }

    /** Null if the node has no such replica. */
    Object partition() {
      return state().isNull() ? null : Call.viewOf(Partition.class, this::ofPartition);
    }

    /** Null if the node has no such replica. */
    Object log() throws Exception {
      Class<?> type = Reflection.type("kafka.log.UnifiedLog", "org.apache.kafka.storage.internals.log.UnifiedLog");
      return state().isNull() ? null : Call.viewOf(type, this::ofLog);
    }

    private Object ofPartition(Call call) throws Exception {
      return switch (call.name()) {
        case "isLeader" -> state().path("isLeader").asBoolean();
        case "getLeaderEpoch" -> state().get("leaderEpoch").asInt();
        case "leaderLogIfLocal" -> call.optional(state().path("isLeader").asBoolean() ? log() : null);
        case "log", "localLogOrException" -> call.optional(log());
        case "leaderIdIfLocal" -> call.optional(state().path("isLeader").asBoolean() ? node.settings.config.nodeId() : null);
        case "leaderReplicaIdOpt" -> call.optional(registration().leader);
        case "inSyncReplicaIds" -> call.collection(Replicas.toList(registration().isr));
        default -> throw call.unanswered();
      };
    }

    private Object ofLog(Call call) {
      JsonNode state = state();
      return switch (call.name()) {
        case "logStartOffset", "logEndOffset", "highWatermark" -> state.get(call.name()).asLong();
        case "dir" -> directory;
        case "partitionMetadataFile" -> call.optional(new PartitionMetadataFile(PartitionMetadataFile.newFile(directory), null));
        case "parentDir" -> directory.getParent();
        case "config" -> configOf(state.get("settings"), Set.of(Host.JSON.convertValue(state.get("overridden"), String[].class)));
        case "size" -> state.get("segments").findValues("bytes").stream().mapToLong(JsonNode::asLong).sum();
        case "numberOfSegments" -> state.get("segments").size();
        case "logSegments" -> call.collection(state.get("segments").findParents("bytes").stream().map(this::segment).toList());
        default -> throw call.unanswered();
      };
    }

    private Object segment(JsonNode segment) {
      File file = LogFileUtils.logFile(directory, segment.get("baseOffset").asLong());
      return Call.viewOf(LogSegment.class, call -> switch (call.name()) {
        case "size" -> segment.get("bytes").asInt();
        case "log" -> Reflection.invoke(call.type(), "open", file, false);
        default -> throw call.unanswered();
      });
    }

    private PartitionRegistration registration() throws Exception {
      return node.metadata.image().topics().getTopic(id.topic()).partitions().get(id.partition());
    }

    private JsonNode state() {
      return node.call("replica", id.topic(), id.partition());
    }
  }
}
