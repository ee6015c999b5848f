package samsa;

import java.util.*;
import javassist.*;
import javassist.expr.*;

/** Writes changed copies of some of Kafka's classes, which go before its jars on the class path. None of them has a test method. */
public final class Patches {
  /** These methods of a server only return what its constructor has stored. */
  private static final Set<String> UNCHANGED = Set.of(
      "time", "clusterId", "sharedServer", "bootstrapMetadata", "socketServerFirstBoundPortFuture",
      "lock", "logContext", "logIdent", "logger", "loggerName");
  private static final String METADATA_VERSION = "org.apache.kafka.server.common.MetadataVersion";
  private static final String TEST_KIT = "org.apache.kafka.common.test.";

  private final ClassPool pool = new ClassPool(true);
  private final Set<CtClass> changed = new HashSet<>();

  /** Arguments: the folder for the changes that the control gets too, and the folder for those that put samsa in Apache's place. */
  public static void main(String[] folders) throws Exception {
    Patches patches = new Patches();
    patches.useReleasedVersions();
    patches.lightenHarnesses();
    patches.removeKerberosServer();
    patches.writeTo(folders[0]);
    patches.replaceServers();
    patches.noteCauses();
    patches.writeTo(folders[1]);
  }

  /** By default, the tests use versions of the metadata and of APIs that are still in development. */
  private void useReleasedVersions() throws Exception {
    method(METADATA_VERSION, "latestTesting").setBody("return latestProduction();");
    method(TEST_KIT + "api.ClusterConfig", "metadataVersion")
        .insertAfter("if (!$_.isProduction()) $_ = " + METADATA_VERSION + ".latestProduction();");
    for (CtMethod method : edit("org.apache.kafka.common.protocol.ApiKeys").getDeclaredMethods("latestVersion"))
      method.setBody("return messageType.highestSupportedVersion(false);");
  }

  private void lightenHarnesses() throws Exception {
    // A test that accepts both layouts runs only with separate controllers.
    method(TEST_KIT + "api.ClusterConfig", "clusterTypes")
        .insertAfter("if ($_.size() > 1) $_ = java.util.EnumSet.of(" + TEST_KIT + "api.Type.KRAFT);");
    method("org.apache.kafka.test.TestSslUtils", "generateKeyPair").insertBefore("if ($1.equals(\"RSA\")) return samsa.Keys.next();");
    // The kit makes key stores even for a cluster without TLS, which takes longer than most tests.
    method(TEST_KIT + "KafkaClusterTestKit$Builder", "build").instrument(new ExprEditor() {
      @Override
      public void edit(MethodCall call) throws CannotCompileException {
        if (!call.getMethodName().equals("createSslConfig")) return;
        String hasTls = "(brokerSecurityProtocol + controllerSecurityProtocol).contains(\"SSL\")";
        call.replace("if (" + hasTls + ") $_ = $proceed($$); else $_ = new java.util.HashMap();");
      }
    });
    // Each worker of Connect would search all jars for its plug-ins, although they have manifests.
    String connect = "org.apache.kafka.connect.runtime.";
    if (pool.getOrNull(connect + "WorkerConfig") != null)
      method(connect + "WorkerConfig", "pluginDiscovery").setBody("return " + connect + "isolation.PluginDiscoveryMode.SERVICE_LOAD;");
    // These fail a whole class if one failed method has left a client open. The job is replaced instead.
    for (String name : List.of("setUpClass", "tearDownClass")) method("kafka.server.QuorumTestHarness$", name).setBody("{}");
    // Kafka 4.0 was built with a JUnit in which this was the default.
    CtClass extension = edit(TEST_KIT + "junit.ClusterTestExtensions");
    String name = "mayReturnZeroTestTemplateInvocationContexts";
    String source = "public boolean " + name + "(org.junit.jupiter.api.extension.ExtensionContext context) { return true; }";
    if (extension.getDeclaredMethods(name).length == 0) extension.addMethod(CtMethod.make(source, extension));
  }

  /** Every test of SASL loads this class, whose libraries are large. A test of Kerberos goes on until samsa refuses its settings. */
  private void removeKerberosServer() throws Exception {
    for (String name : List.of("kafka.security.minikdc.MiniKdc", "org.apache.kafka.security.minikdc.MiniKdc")) {
      if (pool.getOrNull(name) == null) continue;
      for (CtConstructor constructor : edit(name).getDeclaredConstructors()) constructor.setBody("{}");
      for (CtMethod method : edit(name).getDeclaredMethods()) {
        if (!Modifier.isPublic(method.getModifiers())) edit(name).removeMethod(method);
        else if (!method.getName().equals("createConfig")) method.setBody(null);
      }
    }
  }

  /** All of Kafka's harnesses build on these classes. */
  private void replaceServers() throws Exception {
    for (String server : List.of("kafka.server.BrokerServer", "kafka.server.ControllerServer")) {
      for (CtMethod method : edit(server).getDeclaredMethods()) {
        String name = method.getName();
        boolean isUsedByTests = method.getParameterTypes().length == 0 || name.equals("shutdown") || name.equals("boundPort");
        if (!isUsedByTests || !Modifier.isPublic(method.getModifiers()) || name.contains("$") || UNCHANGED.contains(name)) continue;
        if (name.equals("config")) method.insertAfter("samsa.Node.of(sharedServer()).refresh($_);");
        else redirect(method, "sharedServer()");
      }
    }
    String shared = "kafka.server.SharedServer";
    for (String name : List.of("loader", "raftManager", "snapshotEmitter", "controllerServerMetrics")) redirect(method(shared, name), "$0");
    for (String name : List.of("stopForBroker", "stopForController")) method(shared, name).setBody("{}");
    // A view is a subclass.
    for (String name : List.of("org.apache.kafka.raft.KafkaRaftClient", "org.apache.kafka.controller.QuorumController"))
      edit(name).setModifiers(Modifier.PUBLIC);
  }

  /** A test often reports only a timeout or a missing value. These notes give the list something specific to match. */
  private void noteCauses() throws Exception {
    for (CtMethod method : edit("org.apache.kafka.clients.NodeApiVersions").getDeclaredMethods("latestUsableVersion"))
      method.insertBefore("if (apiVersion($1) == null) samsa.Findings.note(\"not advertised: \" + $1.name);");
    method("org.apache.kafka.server.metrics.KafkaYammerMetrics", "defaultRegistry").insertAfter("samsa.Meters.fill($_);");
  }

  private static void redirect(CtMethod method, String shared) throws CannotCompileException {
    method.setBody("return ($r) samsa.Node.of(" + shared + ").answer($0, \"" + method.getName() + "\", $type, $args);");
  }

  private CtMethod method(String className, String name) throws NotFoundException {
    return edit(className).getDeclaredMethod(name);
  }

  private CtClass edit(String className) throws NotFoundException {
    CtClass type = pool.get(className);
    changed.add(type);
    return type;
  }

  private void writeTo(String folder) throws Exception {
    for (CtClass type : changed) type.writeFile(folder);
    changed.clear();
  }
}
