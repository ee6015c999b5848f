package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.*;
import java.util.concurrent.ConcurrentSkipListSet;
import org.junit.platform.engine.TestExecutionResult;

/** What the adapter notices during one case. It can turn a pass into a failure, but never the reverse. */
public final class Findings {
  static final String CRASH = "samsa crashed: ";
  private static final boolean IS_CONTROL = "apache".equals(System.getProperty("samsa.target"));
  private static final int CAUSES_MAX = 6;
  private static final int PART_LENGTH_MAX = 500;
  private static volatile Findings current = new Findings();

  /** These only explain a failure. */
  private final Set<String> notes = new ConcurrentSkipListSet<>();
  /** These fail the case, even if the test catches the error. */
  final Set<String> objections = new ConcurrentSkipListSet<>();
  final Set<String> adaptations = new ConcurrentSkipListSet<>();
  private volatile String method = "";
  private volatile boolean hasUsedNode;

  static void begin(String method) {
    current.method = method;
    // The methods of a class may share a cluster.
    current.hasUsedNode = !Node.running().isEmpty();
  }

  static String method() {
    return current.method;
  }

  static void usedNode() {
    current.hasUsedNode = true;
  }

  public static void note(String note) {
    current.notes.add(note);
  }

  static void adapted(String how) {
    current.adaptations.add(how);
  }

  /** Fails the case, and returns an error for the caller to throw. */
  static Error object(String objection) {
    current.objections.add(objection);
    return new Error(objection);
  }

  static Findings take() {
    Findings findings = current;
    current = new Findings();
    JsonNode ofHost = Host.call(0, "takeFindings");
    ofHost.get("notes").forEach(note -> findings.notes.add(note.asText()));
    ofHost.get("crashes").forEach(crash -> findings.objections.add(CRASH + crash.asText()));
    return findings;
  }

  /** Empty if the case has passed. */
  Optional<String> failureOf(TestExecutionResult result) {
    if (result.getStatus() == TestExecutionResult.Status.SUCCESSFUL && objections.isEmpty())
      return hasUsedNode || IS_CONTROL ? Optional.empty() : Optional.of("the test starts no broker");
    List<String> parts = new ArrayList<>(objections);
    parts.addAll(notes);
    Throwable error = result.getThrowable().orElse(null);
    for (int depth = 0; error != null && depth < CAUSES_MAX; depth++, error = error.getCause()) {
      String text = shortened(error.toString());
      if (depth == 0) parts.add(text + placeOf(error));
      else if (parts.stream().noneMatch(part -> part.contains(text))) parts.add(text);
    }
    return Optional.of(String.join(" | ", parts).replaceAll("\\s+", " "));
  }

  private static String shortened(String text) {
    return text.substring(0, Math.min(text.length(), PART_LENGTH_MAX));
  }

  /** The innermost line of a test class, which tells one failed assertion from another. */
  private static String placeOf(Throwable error) {
    return Arrays.stream(error.getStackTrace())
        .filter(frame -> String.valueOf(frame.getFileName()).contains("Test."))
        .findFirst()
        .map(frame -> " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
        .orElse("");
  }
}
