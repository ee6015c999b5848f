package samsa.junit;

import java.util.Arrays;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Serves {@link EmbeddedSamsa} in tests without Spring's extension. {@link SamsaContextCustomizerFactory} serves the others. */
final class EmbeddedSamsaExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private static final Namespace NAMESPACE = Namespace.create(EmbeddedSamsaExtension.class);
    private static final String SPRING_EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";

    @Override
    public void beforeAll(ExtensionContext context) {
        if (!isSpringTest(context)) cluster(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        var cluster = context.getStore(NAMESPACE).remove(context.getUniqueId(), EmbeddedCluster.class);
        if (cluster != null) cluster.samsa.stop();
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return (type == Samsa.class || type.getName().equals(EmbeddedCluster.BROKER_TYPE)) && !isSpringTest(context);
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Samsa.class ? cluster(context).samsa : cluster(context).broker(type);
    }

    /** The cluster of the nearest class with the annotation. It starts on first use, because a constructor can precede beforeAll. */
    private static EmbeddedCluster cluster(ExtensionContext context) {
        Class<?> testClass = context.getRequiredTestClass();
        var annotation = AnnotationSupport.findAnnotation(testClass, EmbeddedSamsa.class);
        if (annotation.isEmpty() || context.getTestMethod().isPresent()) return cluster(context.getParent().orElseThrow());
        var store = context.getStore(NAMESPACE);
        var cluster = store.get(context.getUniqueId(), EmbeddedCluster.class);
        if (cluster != null) return cluster;
        EmbeddedCluster.refuseBoth(testClass, type -> AnnotationSupport.isAnnotated(testClass, type));
        cluster = new EmbeddedCluster(annotation.get(), UnaryOperator.identity());
        store.put(context.getUniqueId(), cluster);
        return cluster;
    }

    private static boolean isSpringTest(ExtensionContext context) {
        Class<?> testClass = context.getTestClass().orElse(null);
        if (testClass == null) return false;
        var spring = EmbeddedCluster.optionalClass(SPRING_EXTENSION, testClass.getClassLoader());
        if (spring.isEmpty()) return false;
        return AnnotationSupport.findRepeatableAnnotations(testClass, ExtendWith.class).stream()
                        .flatMap(each -> Arrays.stream(each.value()))
                        .anyMatch(spring.get()::isAssignableFrom)
                || isSpringTest(context.getParent().orElseThrow());
    }
}
