package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.image.*;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.KRaftVersion;

/** The metadata image that a node holds at this moment, in Kafka's classes. */
final class Metadata {
  private final Node node;
  private MetadataImage image = MetadataImage.EMPTY;
  private Object cache;

  Metadata(Node node) {
    this.node = node;
  }

  synchronized MetadataImage image() throws Exception {
    JsonNode snapshot = node.call("image", image.offset() + 1);
    if (snapshot.isNull()) return image;
    MetadataDelta delta = new MetadataDelta.Builder().setImage(MetadataImage.EMPTY).build();
    for (JsonNode record : snapshot.get("records")) {
      byte[] bytes = record.binaryValue();
      delta.replay(MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(ByteBuffer.wrap(bytes)), bytes.length).message());
    }
    image = delta.apply(new MetadataProvenance(snapshot.get("endOffset").asLong() - 1, snapshot.get("epoch").asInt(), 0, true));
    return image;
  }

  /** A metadata cache that is current at each call. */
  Object cacheView() throws Exception {
    Class<?> type = Reflection.type("org.apache.kafka.metadata.KRaftMetadataCache", "kafka.server.metadata.KRaftMetadataCache");
    return Call.viewOf(type, this::askCache);
  }

  private synchronized Object askCache(Call call) throws Exception {
    Supplier<KRaftVersion> version = () -> KRaftVersion.fromFeatureLevel((short) node.call("status").path("kraftVersion").asInt());
    if (cache == null) cache = Reflection.create(call.owner(), node.settings.config.nodeId(), version);
    Reflection.invoke(cache, "setImage", image());
    return Reflection.invoke(cache, call.name(), call.args());
  }
}
