import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class OrdersTest {
    @RegisterExtension
    static final Samsa samsa = new Samsa("--topic", "orders:2");

    @Test
    void aLostResponseDoesNotDoubleAnOrder() throws Exception {
        samsa.call("POST", "/v1/faults", """
                {"fault": "lost-answer", "api": "Produce"}""");
        try (var producer = producer()) {
            producer.send(new ProducerRecord<>("orders", "o-1", "tea")).get();
        }
        assertTrue(samsa.call("GET", "/v1/faults", "").contains("lost-answer"));
        samsa.call("POST", "/v1/wait/records", """
                {"topic": "orders", "records": [{"key": "o-1"}]}""");
    }

    @Test
    void anErrorOfOnePartitionLeavesTheOtherAlone() throws Exception {
        samsa.call("POST", "/v1/scripts", """
                {"api": "Produce", "error": "INVALID_RECORD", "topic": "orders", "partition": 1}""");
        try (var producer = producer()) {
            var accepted = producer.send(new ProducerRecord<>("orders", 0, "o-1", "tea"));
            var refused = producer.send(new ProducerRecord<>("orders", 1, "o-2", "rice"));
            assertEquals(0, accepted.get().offset());
            assertThrows(ExecutionException.class, refused::get);
        }
    }

    private static KafkaProducer<String, String> producer() {
        return new KafkaProducer<>(Map.of("bootstrap.servers", samsa.bootstrap()), new StringSerializer(), new StringSerializer());
    }
}
