package samsa.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

@EmbeddedSamsa(count = 2, partitions = 1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WithoutSpringContextTest {
    private final Samsa samsa;

    WithoutSpringContextTest(Samsa samsa) {
        this.samsa = samsa;
    }

    @ParameterizedTest
    @CsvSource({"false, earlier", "true, later"})
    void aConsumerStartsAtTheBeginningOrTheEnd(boolean seekToEnd, String first, EmbeddedKafkaBroker broker) {
        broker.addTopics(first);
        var records = "/v1/topics/" + first + "/records";
        samsa.call("POST", records, "{\"records\": [{\"value\": \"earlier\"}]}");
        Map<String, Object> settings = Map.of("bootstrap.servers", broker.getBrokersAsString(), "group.id", first);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            broker.consumeFromAnEmbeddedTopic(consumer, seekToEnd, first);
            samsa.call("POST", records, "{\"records\": [{\"value\": \"later\"}]}");
            assertEquals(first, KafkaTestUtils.getRecords(consumer).iterator().next().value());
        }
    }

    @Test
    void aTopicIsAddedOnce(EmbeddedKafkaBroker broker) {
        assertNull(broker.addTopicsWithResults("once").get("once"));
        assertTrue(broker.getTopics().contains("once"));
        assertNotNull(broker.addTopicsWithResults("once").get("once"));
        assertThrows(KafkaException.class, () -> broker.addTopics("once"));
    }

    @Test
    void aRunningBrokerCannotBeConfigured(EmbeddedKafkaBroker broker) {
        assertThrows(UnsupportedOperationException.class, () -> broker.kafkaPorts(9092));
    }

    @Nested
    class Inner {
        @Test
        void sharesTheCluster(Samsa inner) {
            assertSame(samsa, inner);
            assertEquals(2, inner.bootstrap().split(",").length);
        }
    }
}
