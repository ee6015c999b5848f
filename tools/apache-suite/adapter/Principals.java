package samsa;

import java.net.InetAddress;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.security.auth.*;

/**
 * Many tests of ACLs and quotas avoid a login: their principal builder says who the clients of a PLAINTEXT listener are. samsa loads no
 * Java classes, so the adapter passes those names on. Every decision about them is samsa's.
 */
final class Principals {
  private static final String BUILDER = "principal.builder.class";
  /** This one checks that the broker calls the builder, so it must not pass because the adapter does. */
  private static final String TEST_OF_BUILDERS = "kafka.api.PlaintextEndToEndAuthorizationTest#testListenerName";

  private final Node node;
  private final Map<String, KafkaPrincipalBuilder> builders = new ConcurrentHashMap<>();

  Principals(Node node) {
    this.node = node;
  }

  void replaceBuilders(Properties properties) throws Exception {
    if (Findings.method().equals(TEST_OF_BUILDERS) || !node.settings.ports.keySet().stream().allMatch(this::isPlaintext)) return;
    if (!properties.keySet().removeIf(name -> name.toString().endsWith(BUILDER))) return;
    Findings.adapted("principals by listener");
    Map<String, String> given = node.settings.given;
    for (String listener : node.settings.ports.keySet()) {
      String name = given.getOrDefault("listener.name." + listener.toLowerCase(Locale.ROOT) + "." + BUILDER, given.get(BUILDER));
      if (name != null && !listener.equals(node.settings.controllerListener()))
        builders.put(listener, (KafkaPrincipalBuilder) Reflection.create(Class.forName(name)));
    }
    // The clients of a controller listener cannot be named. They are the brokers, which these tests make super users.
    if (node.settings.isController) properties.merge("super.users", "User:ANONYMOUS", (users, more) -> users + ";" + more);
    update();
  }

  /** Some builders give another name in each part of a test, so this is repeated whenever the test asks for a port. */
  void update() {
    Map<String, String> names = new HashMap<>();
    builders.forEach((listener, builder) ->
        names.put(listener, builder.build(new PlaintextAuthenticationContext(InetAddress.getLoopbackAddress(), listener)).toString()));
    if (!names.isEmpty()) node.call("setPrincipals", names);
  }

  private boolean isPlaintext(String listener) {
    String protocols = node.settings.given.getOrDefault("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT");
    return List.of(protocols.split("\\s*,\\s*")).contains(listener + ":PLAINTEXT");
  }
}
