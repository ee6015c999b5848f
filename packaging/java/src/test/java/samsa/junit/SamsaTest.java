package samsa.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SamsaTest {
    @RegisterExtension
    static final Samsa samsa = new Samsa("--topic", "orders");

    @RepeatedTest(2)
    void eachTestGetsAFreshCluster() {
        assertEquals("[]", samsa.call("GET", "/v1/topics/orders/records", "").strip());
        samsa.call("POST", "/v1/topics/orders/records", "{\"records\": [{\"key\": \"차\"}]}");
        assertTrue(samsa.call("GET", "/v1/topics/orders/records", "").contains("차"));
    }

    @Test
    void aWaitThatTimesOutFailsTheTest() {
        var wait = "{\"topic\": \"orders\", \"records\": [{\"key\": \"tea\"}], \"withinMs\": 1}";
        assertThrows(AssertionError.class, () -> samsa.call("POST", "/v1/wait/records", wait));
    }

    @Test
    void aWrongOptionIsReportedInSamsasWords() {
        var error = assertThrows(IllegalStateException.class, new Samsa("--brokers", "many")::start);
        assertTrue(error.getMessage().contains("It takes an integer"), error.getMessage());
    }

    @Test
    void aCrashIsReportedAtTheEnd() {
        var earlier = ProcessHandle.current().children().toList();
        var crashing = new Samsa();
        crashing.start();
        var child = ProcessHandle.current().children().filter(each -> !earlier.contains(each)).findAny().orElseThrow();
        child.descendants().forEach(ProcessHandle::destroyForcibly);
        child.destroyForcibly();
        child.onExit().join();
        assertTrue(assertThrows(IllegalStateException.class, crashing::stop).getMessage().contains("ended early"));
    }

    @Nested
    class InAnInstanceField {
        @RegisterExtension
        final Samsa own = new Samsa("--topic", "invoices");

        @Test
        void itRunsBesideThatOfTheOuterClass() {
            assertTrue(own.call("GET", "/v1/topics", "").contains("invoices"));
            assertTrue(samsa.call("GET", "/v1/topics", "").contains("orders"));
        }
    }
}
