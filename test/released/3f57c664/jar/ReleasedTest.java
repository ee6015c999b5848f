import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import samsa.junit.EmbeddedSamsa;
import samsa.junit.Samsa;

/** Uses each public name of the jar of commit 3f57c664, from outside its package. */
class ReleasedTest {
    @EmbeddedSamsa
    static class Plain {}

    @EmbeddedSamsa(
            value = 1,
            count = 1,
            topics = {},
            partitions = 2,
            ports = {0},
            brokerProperties = {},
            brokerPropertiesLocation = "",
            bootstrapServersProperty = "spring.kafka.bootstrap-servers",
            adminTimeout = 10,
            options = {},
            controlledShutdown = false,
            kraft = true)
    static class Explicit {}

    @Configuration
    static class Application {}

    @Test
    void theAttributesKeepTheirDefaults() {
        assertArrayEquals(Explicit.class.getAnnotations(), Plain.class.getAnnotations());
    }

    @Nested
    class WithJUnit {
        @RegisterExtension
        static final Samsa samsa = new Samsa("--topic", "orders");

        @Test
        void theExtensionRunsACluster() {
            assertTrue(samsa.controlUrl().startsWith("http://"));
            assertTrue(samsa.call("GET", "/v1/cluster", "").contains(samsa.bootstrap()));
            assertTrue(samsa.call("GET", "/v1/topics", "").contains("orders"));
        }
    }

    @Nested
    @SpringJUnitConfig(Application.class)
    @EmbeddedSamsa(topics = "orders")
    class WithSpring {
        @Autowired
        Samsa samsa;

        @Autowired
        EmbeddedKafkaBroker broker;

        @Test
        void theContextHasTheBroker(@Value("${spring.embedded.kafka.brokers}") String address) {
            assertEquals(address, samsa.bootstrap());
            assertEquals(address, broker.getBrokersAsString());
            broker.addTopics("mails");
            assertEquals(Set.of("orders", "mails"), broker.getTopics());
            assertEquals(2, broker.getPartitionsPerTopic());
        }
    }
}
