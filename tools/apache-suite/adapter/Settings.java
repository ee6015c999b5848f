package samsa;

import java.io.*;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import kafka.server.*;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.server.ServerSocketFactory;

/** Turns the configuration that a test gave to a server into a properties file, with what the harness passes in other ways. */
final class Settings {
  private static final String JAAS_FILE = "java.security.auth.login.config";
  private static final String VOTERS = "controller.quorum.voters";
  private static final Map<Integer, Integer> NODE_BY_PORT = new ConcurrentHashMap<>();

  final KafkaConfig config;
  final Map<String, String> given = new HashMap<>();
  final boolean isController;
  /** The directory that Kafka's harness has formatted. */
  final File directory;
  /** By the name of the listener; 0 if the broker chooses it. */
  final Map<String, Integer> ports = new ConcurrentHashMap<>();
  private final SharedServer shared;
  private final String[] directories;

  Settings(SharedServer shared) {
    this.shared = shared;
    config = shared.brokerConfig();
    config.originals().forEach((name, value) -> {
      if (value != null) given.put(name, textOf(value));
    });
    isController = given.get("process.roles").contains("controller");
    directories = given.getOrDefault("log.dirs", given.getOrDefault("log.dir", "")).split(",");
    directory = new File(isController ? config.metadataLogDir() : directories[0]).getAbsoluteFile();
  }

  Properties forStart() throws Exception {
    Properties properties = new Properties();
    properties.putAll(given);
    properties.remove("log.dir");
    properties.remove("metadata.log.dir");
    properties.put("log.dirs", directory.getPath());
    if (directories.length > 1) {
      Findings.adapted("one log directory");
      Findings.note("the test asks for several log directories");
    }
    String jaasFile = System.getProperty(JAAS_FILE);
    if (jaasFile != null && new File(jaasFile).exists()) properties.put(JAAS_FILE, jaasFile);
    fixPorts(properties);
    if (given.getOrDefault(VOTERS, "").endsWith(":0")) properties.put(VOTERS, voters());
    return properties;
  }

  String controllerListener() {
    return given.get("controller.listener.names").split(",")[0];
  }

  int controllerPort() {
    return ports.get(controllerListener());
  }

  static String write(Properties properties) throws IOException {
    File file = File.createTempFile("server", ".properties");
    try (OutputStream stream = new FileOutputStream(file)) {
      properties.store(stream, null);
    }
    return file.getPath();
  }

  /** Replaces port 0 with the port that the harness has reserved. Without one, a controller gets a free port, and a broker chooses its own. */
  private void fixPorts(Properties properties) throws IOException {
    List<ServerSocketChannel> reserved = new ArrayList<>();
    try {
      for (String listener : given.get("listeners").split("\\s*,\\s*")) {
        String name = listener.substring(0, listener.indexOf(':'));
        int asked = Integer.parseInt(listener.substring(listener.lastIndexOf(':') + 1));
        ports.put(name.toUpperCase(Locale.ROOT), asked);
        if (!isController && shared.socketFactory() == ServerSocketFactory.INSTANCE) continue;
        int port;
        Integer earlier;
        // Another node may have released this port, and not have bound it yet.
        do {
          ServerSocketChannel channel = shared.socketFactory().openServerSocket(name, new InetSocketAddress("localhost", asked), 1, -1);
          reserved.add(channel);
          port = channel.socket().getLocalPort();
          earlier = NODE_BY_PORT.put(port, config.nodeId());
        } while (asked == 0 && earlier != null && earlier != config.nodeId());
        ports.put(name.toUpperCase(Locale.ROOT), port);
        String replacement = "$1:" + port;
        for (String setting : List.of("listeners", "advertised.listeners"))
          properties.computeIfPresent(setting, (key, all) -> all.toString().replaceAll("\\b(" + name + "://[^,]*):0\\b", replacement));
      }
    } finally {
      for (ServerSocketChannel channel : reserved) channel.close();
    }
  }

  /** One harness starts a single controller on any port, and hands its address to the brokers afterwards. */
  private String voters() throws Exception {
    if (isController) return config.nodeId() + "@localhost:" + controllerPort();
    return shared.controllerQuorumVotersFuture().get().entrySet().stream()
        .map(voter -> voter.getKey() + "@localhost:" + voter.getValue().getPort())
        .collect(Collectors.joining(","));
  }

  private static String textOf(Object value) {
    if (value instanceof Password password) return password.value();
    if (value instanceof Class<?> type) return type.getName();
    if (value instanceof Collection<?> values) return values.stream().map(Settings::textOf).collect(Collectors.joining(","));
    return value.toString();
  }
}
