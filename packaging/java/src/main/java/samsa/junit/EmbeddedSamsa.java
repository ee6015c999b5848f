package samsa.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Takes the place of Spring's {@code @EmbeddedKafka}, with its attributes and their defaults.
 *
 * <p>In a Spring test, the cluster lives as long as the application context, which has {@link Samsa} and {@code EmbeddedKafkaBroker} as
 * beans, and placeholders in the attributes are resolved. In another JUnit test, it lives as long as the class, and both are parameters.
 * Nothing is reset between tests.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EmbeddedSamsaExtension.class)
public @interface EmbeddedSamsa {
    /** The same as {@link #count}. */
    int value() default 1;

    /** The number of brokers, and of the replicas of {@link #topics}. */
    int count() default 1;

    /** The topics to create. */
    String[] topics() default {};

    /** The partitions of each topic, including those that are created on first use. */
    int partitions() default 2;

    /** Consecutive ports, one for each broker. The default takes free ones. */
    int[] ports() default {0};

    /** Broker settings, as lines of a {@code server.properties}. Of {@code listeners}, only the port of a PLAINTEXT listener is used. */
    String[] brokerProperties() default {};

    /** A Spring resource with more settings, such as {@code classpath:broker.properties}. {@link #brokerProperties} overrides them. */
    String brokerPropertiesLocation() default "";

    /** The system property that gets the brokers' addresses, besides {@code spring.embedded.kafka.brokers}. */
    String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

    /** How long {@code EmbeddedKafkaBroker.addTopics} waits, in seconds. */
    int adminTimeout() default 10;

    /** More options of {@code samsa up}. */
    String[] options() default {};

    /** Has no effect, because the data is in memory. */
    boolean controlledShutdown() default false;

    /** Has no effect, because samsa always uses KRaft. */
    boolean kraft() default true;
}
