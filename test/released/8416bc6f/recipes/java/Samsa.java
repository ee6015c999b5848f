import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** A JUnit 5 extension: one samsa from the PATH for a test class, and a fresh cluster for each test. */
public final class Samsa implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {
    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<String> command = new ArrayList<>();
    private ExtensionContext owner;
    private Process process;
    private String control;
    private String bootstrap;

    /** Takes further options of `samsa up`, such as "--brokers", "3". */
    public Samsa(String... options) {
        command.add(System.getProperty("os.name").startsWith("Windows") ? "samsa.cmd" : "samsa");
        command.addAll(List.of("up", "--port", "0", "--control", "0", "--stop-on-eof"));
        command.addAll(List.of(options));
    }

    public String bootstrap() {
        return bootstrap;
    }

    /** Sends JSON to the control API and returns the response. An error fails the test. */
    public String call(String method, String path, String json) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(control + path))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) throw new AssertionError(method + " " + path + ": " + response.body());
        return response.body();
    }

    @Override
    public void beforeAll(ExtensionContext context) throws IOException {
        // A @Nested class shares the process of its outer class.
        if (owner != null) return;
        Path log = Files.createTempFile("samsa", ".log");
        log.toFile().deleteOnExit();
        process = new ProcessBuilder(command).redirectError(log.toFile()).start();
        owner = context;
        List<String> lines = process.inputReader().lines().limit(2).toList();
        if (lines.size() < 2) throw new IOException("samsa did not start: " + Files.readString(log));
        control = lines.get(0).substring("control ".length());
        bootstrap = lines.get(1).substring("ready ".length());
    }

    @Override
    public void beforeEach(ExtensionContext context) throws IOException, InterruptedException {
        call("POST", "/v1/reset", "");
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException, InterruptedException {
        if (context != owner) return;
        owner = null;
        // samsa stops when its input closes: here, or if the JVM is killed.
        process.getOutputStream().close();
        process.waitFor();
    }
}
