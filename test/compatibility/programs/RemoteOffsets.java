import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.mirror.RemoteClusterUtils;

/** ADDRESS ALIAS GROUP: prints what MirrorMaker's client finds at a target: the clusters upstream, and the group's translated offsets. */
public class RemoteOffsets {
  public static void main(String[] args) throws Exception {
    Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", args[0]));
    System.out.println("upstream " + RemoteClusterUtils.upstreamClusters(settings));
    System.out.println("hops " + RemoteClusterUtils.replicationHops(settings, args[1]));
    RemoteClusterUtils.translateOffsets(settings, args[1], args[2], Duration.ofSeconds(60))
        .forEach((partition, position) -> System.out.println(partition + " " + position.offset()));
  }
}
