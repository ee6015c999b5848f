package samsa;

import java.io.*;
import java.util.*;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.LauncherFactory;

/** Reads lines of the form `CLASS METHOD...`, and runs those methods. Reports to `job.ts` in lines of JSON. */
public final class Runner implements TestExecutionListener {
  private static final PrintStream REPORTS = System.out;
  private static final Map<String, String> JUNIT = Map.of(
      "junit.jupiter.execution.timeout.default", "300s",
      "junit.jupiter.extensions.autodetection.enabled", "true",
      // The harnesses read the parameters of a case from its name.
      "junit.jupiter.params.displayname.default", "{displayName}.{argumentsWithNames}");

  private static final class Outcome {
    final List<String> failures = new ArrayList<>();
    final Set<String> adaptations = new TreeSet<>();
    int passed;
    long millis;
  }

  private final Map<String, Outcome> outcomes = new TreeMap<>();
  private long startedMs;

  public static void main(String[] none) {
    var batches = new BufferedReader(new InputStreamReader(System.in));
    System.setIn(InputStream.nullInputStream());
    System.setOut(System.err);
    try {
      Launcher launcher = LauncherFactory.create();
      for (String line; (line = batches.readLine()) != null; ) new Runner().run(launcher, line.split(" "));
    } catch (Throwable error) {
      error.printStackTrace();
    }
    // Tests leave threads and shutdown hooks behind.
    Runtime.getRuntime().halt(0);
  }

  private void run(Launcher launcher, String[] words) {
    Arrays.stream(words).skip(1).forEach(name -> outcomes.put(words[0] + "#" + name, new Outcome()));
    launcher.execute(Discovery.request(words[0], outcomes::containsKey).configurationParameters(JUNIT).build(), this);
    Node.closeAll();
    // A class can still fail after its last method, so nothing is reported earlier.
    for (String objection : Findings.take().objections)
      if (objection.startsWith(Findings.CRASH)) outcomes.values().forEach(outcome -> outcome.failures.add(objection));
    outcomes.forEach((method, outcome) -> report(Map.of("result", Map.of(
        "method", method,
        "passed", outcome.passed,
        "failures", outcome.failures,
        "adaptations", outcome.adaptations,
        "seconds", Math.round(outcome.millis / 1000.0)))));
    report(Map.of("isClean", isClean()));
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    if (!test.isTest()) return;
    startedMs = System.currentTimeMillis();
    System.err.println("==== " + Discovery.methodOf(test.getSource()).orElseThrow() + " " + test.getDisplayName());
    Findings.begin(Discovery.methodOf(test.getSource()).orElseThrow());
    report(Map.of("started", test.getDisplayName()));
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    for (Outcome outcome : outcomesOf(test)) outcome.failures.add("disabled by Apache: " + reason);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    if (!test.isTest() && result.getStatus() == TestExecutionResult.Status.SUCCESSFUL) return;
    result.getThrowable().ifPresent(Throwable::printStackTrace);
    Findings findings = Findings.take();
    for (Outcome outcome : outcomesOf(test)) {
      findings.failureOf(result).ifPresentOrElse(outcome.failures::add, () -> outcome.passed++);
      outcome.adaptations.addAll(findings.adaptations);
      if (test.isTest()) outcome.millis += System.currentTimeMillis() - startedMs;
    }
  }

  /** What happens to a class happens to all of its methods. */
  private Collection<Outcome> outcomesOf(TestIdentifier test) {
    Optional<String> method = Discovery.methodOf(test.getSource());
    return method.isPresent() ? List.of(outcomes.get(method.get())) : outcomes.values();
  }

  /** Whether the tests have closed their clients, and removed their logins. */
  private static boolean isClean() {
    Set<String> left = Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.matches(".*(kafka-(admin|producer|coordinator)|consumer_background|StreamThread|Herder).*"))
        .collect(Collectors.toSet());
    if (!left.isEmpty()) System.err.println("threads left behind: " + left);
    return left.isEmpty() && System.getProperty("java.security.auth.login.config") == null;
  }

  private static void report(Map<String, ?> report) {
    REPORTS.println(Host.JSON.valueToTree(report).toString());
  }
}
