package samsa.junit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A Kafka cluster with its control API, whose routes are in docs/testing/control.md.
 *
 * <p>In a static field with {@code @RegisterExtension}, it runs one process for the test class, and gives each test a fresh cluster at the
 * same addresses. In an instance field, each test has its own process. {@link EmbeddedSamsa} keeps one cluster for all tests instead.
 */
public final class Samsa implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    /** samsa ends every call within six minutes. */
    private static final Duration CALL_TIME_MAX = Duration.ofMinutes(7);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).proxy(HttpClient.Builder.NO_PROXY).build();
    private final List<String> options;
    private volatile SamsaProcess process;
    /** The class or the test at whose end the process stops. */
    private ExtensionContext owner;
    /** The test that uses the cluster now. */
    private ExtensionContext user;

    /** Takes options of {@code samsa up}, such as {@code "--brokers", "3"}. */
    public Samsa(String... options) {
        this.options = List.of(options);
    }

    /** The value for {@code bootstrap.servers}. */
    public String bootstrap() {
        return running().bootstrap;
    }

    /** The address of the control API. */
    public String controlUrl() {
        return running().controlUrl;
    }

    /**
     * Calls the control API, and returns the JSON of its response. A call without a body takes the empty string.
     *
     * @throws AssertionError if the call is refused, or a wait times out
     */
    public String call(String method, String path, String json) {
        var request = HttpRequest.newBuilder(URI.create(controlUrl() + path))
                .timeout(CALL_TIME_MAX)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(json));
        String token = System.getenv("SAMSA_CONTROL_TOKEN");
        if (token != null && !token.isEmpty()) request.header("Authorization", "Bearer " + token);
        try {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) throw new AssertionError(method + " " + path + ": " + response.body());
            return response.body();
        } catch (IOException error) {
            throw new UncheckedIOException(method + " " + path + " got no response from samsa", error);
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(method + " " + path + " was interrupted", error);
        }
    }

    @Override
    public synchronized void beforeAll(ExtensionContext context) {
        // A @Nested class shares the process of its outer class.
        if (process != null) return;
        start();
        owner = context;
    }

    @Override
    public synchronized void beforeEach(ExtensionContext context) {
        if (user != null) {
            throw new IllegalStateException("a fresh cluster for this test would erase that of " + user.getDisplayName()
                    + ", which still runs; for parallel tests, declare Samsa in a field that is not static");
        }
        user = context;
        if (process == null) beforeAll(context);
        else call("POST", "/v1/reset", "");
    }

    @Override
    public synchronized void afterEach(ExtensionContext context) {
        if (context == user) user = null;
        afterAll(context);
    }

    @Override
    public synchronized void afterAll(ExtensionContext context) {
        if (context == owner) stop();
    }

    synchronized void start() {
        process = new SamsaProcess(options);
    }

    /** Does nothing if it is not running. */
    synchronized void stop() {
        var stopping = process;
        process = null;
        if (stopping != null) stopping.stop();
    }

    private SamsaProcess running() {
        var current = process;
        if (current != null) return current;
        throw new IllegalStateException("samsa is not running; its field needs @RegisterExtension, and must be static for @BeforeAll");
    }
}
