package samsa;

import java.io.File;
import java.io.IOException;
import java.nio.file.*;
import java.util.*;
import java.util.function.Predicate;
import java.util.jar.*;
import java.util.regex.Pattern;
import org.junit.platform.engine.*;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.*;
import org.junit.platform.launcher.core.*;

/** Finds the methods that Apache tags as `integration`. A class that does not load is an error, because it could hide some. */
public final class Discovery {
  /** Arguments: the folder of the jars, a pattern for classes, and the file that gets a line CLASS#METHOD for each method. */
  public static void main(String[] args) throws IOException {
    Launcher launcher = LauncherFactory.create();
    Set<String> methods = new TreeSet<>();
    for (String className : testClasses(new File(args[0]), Pattern.compile(args[1]))) {
      TestPlan plan = launcher.discover(request(className, method -> true).build());
      for (TestIdentifier root : plan.getRoots())
        for (TestIdentifier test : plan.getDescendants(root)) methodOf(test.getSource()).ifPresent(methods::add);
    }
    Files.write(Path.of(args[2]), methods);
  }

  static LauncherDiscoveryRequestBuilder request(String className, Predicate<String> isWanted) {
    PostDiscoveryFilter wanted = test -> FilterResult.includedIf(methodOf(test.getSource()).filter(isWanted).isPresent());
    return LauncherDiscoveryRequestBuilder.request()
        .selectors(DiscoverySelectors.selectClass(className))
        .filters(wanted, TagFilter.includeTags("integration"));
  }

  static Optional<String> methodOf(Optional<TestSource> source) {
    return source.map(each -> each instanceof MethodSource method ? method.getClassName() + "#" + method.getMethodName() : null);
  }

  private static List<String> testClasses(File folder, Pattern pattern) throws IOException {
    List<String> classes = new ArrayList<>();
    for (File file : folder.listFiles((parent, name) -> name.endsWith("-test.jar"))) {
      try (JarFile jar = new JarFile(file)) {
        jar.stream()
            .map(JarEntry::getName)
            .filter(path -> path.endsWith(".class"))
            .map(path -> path.replace(".class", "").replace('/', '.'))
            .filter(pattern.asPredicate())
            .forEach(classes::add);
      }
    }
    return classes;
  }
}
