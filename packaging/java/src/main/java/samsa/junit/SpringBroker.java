package samsa.junit;

import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ReflectionUtils;

/**
 * A samsa as Spring's {@code EmbeddedKafkaBroker}. That is a class up to Spring for Apache Kafka 3.0, and an interface since 3.1, so a
 * proxy forwards its calls to the public methods here. It refuses the others, which configure a broker before its start or expose
 * Apache's classes.
 */
final class SpringBroker {
    private static final Duration ASSIGNMENT_TIME_MAX = Duration.ofMinutes(1);

    private final Samsa samsa;
    private final String bootstrap;
    private final EmbeddedSamsa annotation;
    private final short replicas;
    private final Set<String> topics = ConcurrentHashMap.newKeySet();

    SpringBroker(Samsa samsa, EmbeddedSamsa annotation, int replicas, List<String> topics) {
        this.samsa = samsa;
        this.bootstrap = samsa.bootstrap();
        this.annotation = annotation;
        this.replicas = (short) replicas;
        this.topics.addAll(topics);
    }

    Object as(Class<?> type) {
        var proxies = new ProxyFactory();
        proxies.setTargetClass(type);
        if (type.isInterface()) proxies.addInterface(type);
        else proxies.setProxyTargetClass(true);
        MethodInterceptor forward = call -> AopUtils.invokeJoinpointUsingReflection(this, own(call.getMethod()), call.getArguments());
        proxies.addAdvice(forward);
        return proxies.getProxy(type.getClassLoader());
    }

    private static Method own(Method theirs) {
        Method found = ReflectionUtils.findMethod(SpringBroker.class, theirs.getName(), theirs.getParameterTypes());
        if (found != null) return found;
        throw new UnsupportedOperationException("samsa has no EmbeddedKafkaBroker." + theirs.getName()
                + "; configure the cluster in @EmbeddedSamsa, and stop or start brokers with Samsa.call");
    }

    /** The cluster has already started. */
    public void afterPropertiesSet() {}

    public void destroy() {
        samsa.stop();
    }

    public String getBrokersAsString() {
        return bootstrap;
    }

    public int getPartitionsPerTopic() {
        return annotation.partitions();
    }

    public Set<String> getTopics() {
        return new HashSet<>(topics);
    }

    public void addTopics(String... names) {
        addTopics(withDefaults(names));
    }

    public void addTopics(NewTopic... added) {
        addTopicsWithResults(added).forEach((name, error) -> {
            if (error != null) throw new KafkaException("cannot create the topic " + name, error);
        });
    }

    public Map<String, Exception> addTopicsWithResults(String... names) {
        return addTopicsWithResults(withDefaults(names));
    }

    /** Maps the name of each topic to its error, or to null if it was created. */
    public Map<String, Exception> addTopicsWithResults(NewTopic... added) {
        var results = new HashMap<String, Exception>();
        try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", bootstrap))) {
            var options = new CreateTopicsOptions().timeoutMs(annotation.adminTimeout() * 1000);
            for (var entry : admin.createTopics(List.of(added), options).values().entrySet()) {
                topics.add(entry.getKey());
                try {
                    entry.getValue().get();
                    results.put(entry.getKey(), null);
                } catch (ExecutionException error) {
                    results.put(entry.getKey(), error);
                }
            }
        } catch (InterruptedException error) {
            Thread.currentThread().interrupt();
            throw new KafkaException("the creation of topics was interrupted", error);
        }
        return results;
    }

    private NewTopic[] withDefaults(String... names) {
        return Arrays.stream(names).distinct().map(name -> new NewTopic(name, annotation.partitions(), replicas)).toArray(NewTopic[]::new);
    }

    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer) {
        consumeFromAllEmbeddedTopics(consumer, false);
    }

    public void consumeFromAllEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, topics.toArray(String[]::new));
    }

    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, String name) {
        consumeFromEmbeddedTopics(consumer, false, name);
    }

    public void consumeFromAnEmbeddedTopic(Consumer<?, ?> consumer, boolean seekToEnd, String name) {
        consumeFromEmbeddedTopics(consumer, seekToEnd, name);
    }

    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, String... names) {
        consumeFromEmbeddedTopics(consumer, false, names);
    }

    /** Subscribes, and returns when the consumer is at the beginning or the end of its partitions. */
    public void consumeFromEmbeddedTopics(Consumer<?, ?> consumer, boolean seekToEnd, String... names) {
        for (String name : names) {
            if (topics.contains(name)) continue;
            throw new IllegalStateException(name + " is not an embedded topic; add it to the topics of @EmbeddedSamsa, or call addTopics");
        }
        awaitAssignment(consumer, List.of(names));
        var partitions = consumer.assignment();
        if (seekToEnd) consumer.seekToEnd(partitions);
        else consumer.seekToBeginning(partitions);
        // A seek is lazy, and would skip the records that are written before the next poll.
        partitions.forEach(consumer::position);
    }

    private static void awaitAssignment(Consumer<?, ?> consumer, List<String> names) {
        var isAssigned = new AtomicBoolean();
        consumer.subscribe(names, new ConsumerRebalanceListener() {
            @Override
            public void onPartitionsRevoked(Collection<TopicPartition> partitions) {}

            @Override
            public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                isAssigned.set(true);
            }
        });
        long startedNs = System.nanoTime();
        while (!isAssigned.get()) {
            if (System.nanoTime() - startedNs > ASSIGNMENT_TIME_MAX.toNanos()) {
                throw new IllegalStateException("the consumer was not assigned partitions of " + names + " within a minute");
            }
            consumer.poll(Duration.ofMillis(100));
        }
    }
}
