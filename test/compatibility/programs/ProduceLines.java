import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Sends the lines of standard input with the Java producer at its defaults: {@code ADDRESSES TOPIC}. A line is
 * {@code PARTITION KEY ID}. For each it prints {@code ID PARTITION OFFSET}, or {@code ID failed ERROR}.
 */
public class ProduceLines {
    public static void main(String[] args) throws IOException {
        StringSerializer text = new StringSerializer();
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
        Map<String, Object> config = Map.of("bootstrap.servers", args[0]);
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(config, text, text)) {
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] fields = line.split(" ");
                producer.send(
                    new ProducerRecord<>(args[1], Integer.valueOf(fields[0]), fields[1], fields[2]),
                    (stored, error) -> System.out.println(
                        fields[2] + " " + (error == null ? stored.partition() + " " + stored.offset() : "failed " + error)));
            }
        }
    }
}
