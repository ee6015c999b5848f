package samsa.junit;

import java.util.List;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;

/** Gives the application context of a Spring test the cluster of its {@link EmbeddedSamsa}. Spring finds it by spring.factories. */
final class SamsaContextCustomizerFactory implements ContextCustomizerFactory {
    @Override
    public ContextCustomizer createContextCustomizer(Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        var annotation = TestContextAnnotationUtils.findMergedAnnotation(testClass, EmbeddedSamsa.class);
        if (annotation == null) return null;
        EmbeddedCluster.refuseBoth(testClass, type -> TestContextAnnotationUtils.hasAnnotation(testClass, type));
        return new Customizer(annotation);
    }

    /** Spring reuses a context for tests whose customizers are equal. */
    private record Customizer(EmbeddedSamsa annotation) implements ContextCustomizer {
        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            var cluster = new EmbeddedCluster(annotation, context.getEnvironment()::resolvePlaceholders);
            var beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
            // The first bean to be registered is destroyed last, after the clients. That happens also if the context fails to start.
            beans.registerDisposableBean("embeddedSamsa", cluster.samsa::stop);
            beans.registerSingleton("embeddedSamsa", cluster.samsa);
            EmbeddedCluster.optionalClass(EmbeddedCluster.BROKER_TYPE, context.getClassLoader())
                    .ifPresent(type -> beans.registerSingleton("embeddedKafka", cluster.broker(type)));
        }
    }
}
