/* A producer or a consumer with the Java client. {@code ../applications.ts} describes its arguments and its lines. */

import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

volatile boolean isStopping;

void main(String[] args) {
    Properties config = new Properties();
    config.put("bootstrap.servers", args[1]);
    config.put("client.id", args[0]);
    for (int at = 3; at < args.length; at++) config.put(args[at].split("=")[0], args[at].split("=")[1]);
    try {
        if (args[0].equals("producer")) produce(config, args[2]);
        else consume(config, args[2]);
    } catch (RuntimeException error) {
        error.printStackTrace();
    }
    Runtime.getRuntime().halt(0);
}

void produce(Properties config, String topic) {
    KafkaProducer<String, String> producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    for (String line; (line = IO.readln()) != null; ) {
        String value = line;
        producer.send(new ProducerRecord<>(topic, "key", value),
            (_, error) -> IO.println((error == null ? "acknowledged " : "failed ") + value));
    }
}

void consume(Properties config, String topic) {
    config.put("group.id", topic);
    boolean commits = "false".equals(config.get("enable.auto.commit"));
    KafkaConsumer<String, String> consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    consumer.subscribe(List.of(topic));
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
        isStopping = true;
        // The main thread ends the process.
        while (true) LockSupport.park();
    }));
    while (!isStopping) {
        ConsumerRecords<String, String> records = consumer.poll(Duration.ofMillis(500));
        for (ConsumerRecord<String, String> record : records) {
            IO.println("received " + record.value());
            if (IO.readln() == null) return;
        }
        try {
            if (commits && !records.isEmpty()) consumer.commitSync();
        } catch (KafkaException error) {
            System.err.println(error);
        }
    }
    consumer.close();
}
