package samsa;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.*;
import java.io.*;
import java.net.Socket;
import java.util.*;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Calls the process that hosts samsa's nodes, `host/main.ts`. */
final class Host {
  static final ObjectMapper JSON = new ObjectMapper();
  private static final int CALL_MS_MAX = 120_000;

  private record Connection(Socket socket, BufferedReader replies) {}

  /** Threads call at the same time, and a start can take long, so each call has a connection to itself. */
  private static final Queue<Connection> idle = new ConcurrentLinkedQueue<>();

  /** @throws IllegalStateException with samsa's message if the call fails there. */
  static JsonNode call(int node, String name, Object... args) {
    try {
      Connection connection = idle.poll();
      if (connection == null) connection = connect();
      String request = JSON.writeValueAsString(Map.of("node", node, "name", name, "args", args));
      connection.socket.getOutputStream().write((request + "\n").getBytes(UTF_8));
      JsonNode reply = JSON.readTree(connection.replies.readLine());
      idle.add(connection);
      if (reply.has("error")) throw new IllegalStateException(reply.get("error").asText());
      return reply.get("value");
    } catch (IOException error) {
      throw Findings.object("samsa did not finish the call " + name + ": " + error);
    }
  }

  static Map<String, String> textsOf(JsonNode object) {
    Map<String, String> texts = new HashMap<>();
    object.fieldNames().forEachRemaining(name -> texts.put(name, object.get(name).asText()));
    return texts;
  }

  private static Connection connect() throws IOException {
    Socket socket = new Socket("127.0.0.1", Integer.getInteger("samsa.port"));
    socket.setSoTimeout(CALL_MS_MAX);
    return new Connection(socket, new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)));
  }
}
