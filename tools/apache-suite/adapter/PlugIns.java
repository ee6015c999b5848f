package samsa;

import java.util.*;

/** Some tests set up their users with a class of their own, where Kafka's standard settings say the same. samsa gets those settings. */
final class PlugIns {
  private static final String AUTHORIZER = "authorizer.class.name";
  private static final String STANDARD = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";
  private static final String MAPPING = "ssl.principal.mapping.rules";
  private static final String SERVERS = "RULE:^O=A server,CN=.*$/server/,RULE:^O=A .*,CN=super-user$/server/,";

  private static final Map<String, Map<String, String>> SETTINGS_BY_CLASS = Map.of(
      "kafka.api.SslEndToEndAuthorizationTest$TestPrincipalBuilder",
      Map.of(MAPPING, SERVERS + "DEFAULT"),
      "kafka.api.SslAdminIntegrationTest$TestPrincipalBuilder",
      Map.of(MAPPING, SERVERS + "RULE:^O=A .*,CN=client$/client/,RULE:^.+$/ANONYMOUS/"),
      // It decides like the standard one. The methods that watch its calls fail.
      "kafka.api.SslAdminIntegrationTest$TestableStandardAuthorizer",
      Map.of(AUTHORIZER, STANDARD),
      // Its tests have two users, of whom only this one may change credentials.
      "kafka.server.AlterCredentialsTest$TestStandardAuthorizer",
      Map.of(AUTHORIZER, STANDARD, "super.users", "User:ANONYMOUS"));

  static void replaceWithSettings(Properties properties) {
    SETTINGS_BY_CLASS.forEach((className, settings) -> {
      if (!properties.values().remove(className)) return;
      properties.putAll(settings);
      Findings.adapted("settings instead of a class");
    });
  }
}
