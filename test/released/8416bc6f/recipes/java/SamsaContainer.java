import com.github.dockerjava.api.command.InspectContainerResponse;
import java.util.UUID;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

/**
 * samsa's image under Testcontainers. Clients connect to the address that the broker advertises, and Docker chooses that port
 * only when the container starts. So the container waits for a file with the address.
 */
public final class SamsaContainer extends GenericContainer<SamsaContainer> {
    private static final String SCRIPT = """
            until [ -s /tmp/advertised ]; do sleep 0.1; done
            exec /opt/samsa/docker/broker.sh --advertise "$(cat /tmp/advertised)" --control 9090 --control-host 0.0.0.0
            """;

    /** Calls of the control API need the header `Authorization: Bearer TOKEN`. */
    public final String token = UUID.randomUUID().toString();

    public SamsaContainer() {
        super("samsa:latest");
        withExposedPorts(9092, 9090);
        withEnv("SAMSA_CONTROL_TOKEN", token);
        withCreateContainerCmdModifier(command -> command.withEntrypoint("sh"));
        withCommand("-c", SCRIPT);
        waitingFor(Wait.forLogMessage("ready .*", 1));
    }

    public String bootstrap() {
        return getHost() + ":" + getMappedPort(9092);
    }

    public String controlUrl() {
        return "http://" + getHost() + ":" + getMappedPort(9090);
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(Transferable.of(bootstrap()), "/tmp/advertised");
    }
}
