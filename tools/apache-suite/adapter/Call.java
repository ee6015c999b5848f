package samsa;

import java.util.*;
import javassist.util.proxy.*;
import org.objenesis.ObjenesisHelper;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/** A test's call of a method of one of the broker's objects. `type` is what it returns, a type of Scala or of Java by release. */
record Call(Class<?> owner, String name, Class<?> type, Object[] args) {
  interface Answers {
    Object answer(Call call) throws Exception;
  }

  /** An object of the class that runs none of Kafka's code. All of its methods are answered from samsa's state. */
  static Object viewOf(Class<?> owner, Answers answers) {
    ProxyFactory factory = new ProxyFactory();
    if (owner.isInterface()) factory.setInterfaces(new Class<?>[] {owner});
    else factory.setSuperclass(owner);
    factory.setFilter(method -> !Set.of("equals", "hashCode", "finalize").contains(method.getName()));
    Proxy view = (Proxy) ObjenesisHelper.newInstance(factory.createClass());
    view.setHandler((self, method, original, args) -> method.getName().equals("toString")
        ? owner.getSimpleName()
        : answers.answer(new Call(owner, method.getName(), method.getReturnType(), args)));
    return view;
  }

  Object view(Answers answers) {
    return viewOf(type, answers);
  }

  @SuppressWarnings("unchecked")
  <T> T arg(int index) {
    return (T) args[index];
  }

  /** The result for a value that is null if it is absent. */
  Object optional(Object value) {
    if (type == Option.class) return Option.apply(value);
    return type == Optional.class ? Optional.ofNullable(value) : Objects.requireNonNull(value, name + " found nothing");
  }

  Object collection(List<?> values) {
    if (type.isInstance(values)) return values;
    if (type == Set.class) return new HashSet<>(values);
    var list = CollectionConverters.asScala(values).toList();
    return type.isInstance(list) ? list : list.toSet();
  }

  /** The error for a method that no view answers. */
  Error unanswered() {
    return Findings.object("needs the JVM's " + owner.getSimpleName() + "." + name);
  }
}
