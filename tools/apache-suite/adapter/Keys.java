package samsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.security.*;
import java.security.spec.*;

/** RSA keys for the tests' certificates. Java needs seconds for each, so they come from the host and are used again by later tests. */
public final class Keys {
  /** More than one test uses, because some rely on keys being different. */
  private static final KeyPair[] pairs = new KeyPair[24];
  private static int taken;

  public static synchronized KeyPair next() throws Exception {
    int index = taken++ % pairs.length;
    if (pairs[index] == null) {
      JsonNode pair = Host.call(0, "generateKeyPair");
      KeyFactory factory = KeyFactory.getInstance("RSA");
      pairs[index] = new KeyPair(
          factory.generatePublic(new X509EncodedKeySpec(pair.get(0).binaryValue())),
          factory.generatePrivate(new PKCS8EncodedKeySpec(pair.get(1).binaryValue())));
    }
    return pairs[index];
  }
}
