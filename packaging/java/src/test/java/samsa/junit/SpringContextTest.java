package samsa.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig
@TestPropertySource(properties = "topic=orders")
@EmbeddedSamsa(
        topics = "${topic}",
        brokerProperties = {"message.max.bytes=2000", "port=9092"},
        brokerPropertiesLocation = "classpath:broker.properties")
class SpringContextTest {
    @Configuration
    static class Application {}

    @Autowired
    Samsa samsa;

    @Autowired
    EmbeddedKafkaBroker broker;

    @Test
    void theContextHasTheAddress(
            @Value("${spring.embedded.kafka.brokers}") String embedded, @Value("${spring.kafka.bootstrap-servers}") String ofBoot) {
        assertEquals(List.of(embedded, embedded, embedded), List.of(ofBoot, samsa.bootstrap(), broker.getBrokersAsString()));
    }

    @Test
    void theClusterHasTheTopicsAndTheSettings() throws Exception {
        assertEquals(Set.of("orders"), broker.getTopics());
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", samsa.bootstrap()))) {
            assertEquals(2, admin.describeTopics(List.of("orders")).allTopicNames().get().get("orders").partitions().size());
            var node = new ConfigResource(ConfigResource.Type.BROKER, "1");
            var settings = admin.describeConfigs(List.of(node)).all().get().get(node);
            assertEquals("2", settings.get("num.partitions").value());
            assertEquals("2000", settings.get("message.max.bytes").value());
            assertEquals("5000", settings.get("log.retention.ms").value());
        }
    }

    @Nested
    class Inner {
        @Test
        void sharesTheCluster(@Autowired Samsa inner) {
            assertSame(samsa, inner);
        }
    }

    @EmbeddedSamsa(brokerProperties = "listeners=PLAINTEXT://localhost:${port}")
    static class OnAFixedPort {}

    @Test
    void theListenersPortIsOpenUntilTheContextCloses() throws IOException {
        int port;
        try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        var addresses = List.of("spring.embedded.kafka.brokers", "spring.kafka.bootstrap-servers");
        try (var context = new GenericApplicationContext()) {
            context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("test", Map.of("port", port)));
            customizerOf(OnAFixedPort.class).customizeContext(context, null);
            context.refresh();
            new Socket("127.0.0.1", port).close();
        } finally {
            for (String name : addresses) System.setProperty(name, samsa.bootstrap());
        }
        assertThrows(ConnectException.class, () -> new Socket("127.0.0.1", port).close());
    }

    @EmbeddedSamsa(brokerProperties = "listeners=SASL_PLAINTEXT://localhost:0")
    static class WithSasl {}

    @EmbeddedSamsa(brokerProperties = "listener.security.protocol.map=PLAINTEXT:SSL")
    static class WithTls {}

    @EmbeddedSamsa(count = 2, ports = {19092, 19094})
    static class WithAGap {}

    @EmbeddedKafka
    static class OnApache {}

    @EmbeddedSamsa
    static class WithBoth extends OnApache {}

    @ParameterizedTest
    @ValueSource(classes = {WithSasl.class, WithTls.class, WithAGap.class, WithBoth.class})
    void aClusterThatWouldDifferFromTheAnnotationIsRefused(Class<?> testClass) {
        var context = new GenericApplicationContext();
        var error = assertThrows(RuntimeException.class, () -> customizerOf(testClass).customizeContext(context, null));
        assertTrue(error.getMessage().contains("@EmbeddedSamsa"), error.getMessage());
    }

    private static ContextCustomizer customizerOf(Class<?> testClass) {
        return new SamsaContextCustomizerFactory().createContextCustomizer(testClass, List.of());
    }
}
