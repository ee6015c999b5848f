package samsa;

import java.lang.invoke.MethodType;
import java.lang.reflect.*;
import java.util.*;
import java.util.stream.*;

/** Reaches classes and methods whose package or signature differs between the releases. */
final class Reflection {
  /** The first of these classes that the release has. */
  static Class<?> type(String... names) throws ClassNotFoundException {
    for (String name : names) if (ClassLoader.getSystemResource(name.replace('.', '/') + ".class") != null) return Class.forName(name);
    throw new ClassNotFoundException(names[0]);
  }

  static Object create(Class<?> type, Object... args) throws Exception {
    return accepting(Arrays.stream(type.getDeclaredConstructors()), args, type.getName()).newInstance(args);
  }

  /** If the target is a class, the method is a static one. */
  static Object invoke(Object target, String name, Object... args) throws Exception {
    Class<?> type = target instanceof Class<?> itself ? itself : target.getClass();
    try {
      return accepting(Arrays.stream(type.getMethods()).filter(method -> method.getName().equals(name)), args, name).invoke(target, args);
    } catch (InvocationTargetException wrapper) {
      throw wrapper.getCause() instanceof Exception cause ? cause : wrapper;
    }
  }

  private static <T extends Executable> T accepting(Stream<T> overloads, Object[] args, String name) {
    T found = overloads.filter(each -> accepts(each, args)).findFirst().orElseThrow(() -> Findings.object("the adapter cannot call " + name));
    found.setAccessible(true);
    return found;
  }

  private static boolean accepts(Executable overload, Object[] args) {
    Class<?>[] types = MethodType.methodType(void.class, overload.getParameterTypes()).wrap().parameterArray();
    return types.length == args.length && IntStream.range(0, args.length).allMatch(at -> args[at] == null || types[at].isInstance(args[at]));
  }
}
