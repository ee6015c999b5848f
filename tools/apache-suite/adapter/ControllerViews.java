package samsa;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.*;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.*;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.*;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.*;

/** Views of the controller and the authorizer. A change that a test makes through them becomes a request to the controller listener. */
final class ControllerViews {
  private static final int WAIT_MS_MAX = 60_000;
  private final Node node;

  ControllerViews(Node node) {
    this.node = node;
  }

  Object ofController(Call call) throws Exception {
    return switch (call.name()) {
      case "isActive" -> node.isRunning() && node.call("status").get("isActive").asBoolean();
      case "nodeId" -> node.settings.config.nodeId();
      case "waitForReadyBrokers" -> completedFuture(awaitBrokers(call.arg(0)));
      case "findAllTopicIds" -> completedFuture(topicIds());
      case "findTopicIds" -> completedFuture(findTopicIds(call.arg(1)));
      case "incrementalAlterConfigs" -> completedFuture(alterConfigs(call.arg(1), call.arg(2)));
      default -> throw call.unanswered();
    };
  }

  Object authorizer(Call call) throws Exception {
    if (node.settings.given.getOrDefault("authorizer.class.name", "").isEmpty()) return call.optional(null);
    Object view = Call.viewOf(Authorizer.class, this::ofAuthorizer);
    if (call.name().equals("authorizer")) return call.optional(view);
    return call.optional(Call.viewOf(Reflection.type("org.apache.kafka.common.internals.Plugin"), get -> view));
  }

  private Object ofAuthorizer(Call call) throws Exception {
    return switch (call.name()) {
      case "acls" -> node.metadata.image().acls().acls().values().stream()
          .map(StandardAcl::toBinding)
          .filter(call.<AclBindingFilter>arg(0)::matches)
          .toList();
      case "createAcls" -> createAcls(call.arg(1));
      case "deleteAcls" -> deleteAcls(call.arg(1));
      default -> throw call.unanswered();
    };
  }

  private Void awaitBrokers(int count) throws Exception {
    long deadline = System.currentTimeMillis() + WAIT_MS_MAX;
    while (node.metadata.image().cluster().brokers().values().stream().filter(broker -> !broker.fenced()).count() < count) {
      if (System.currentTimeMillis() > deadline) throw new TimeoutException("fewer than " + count + " brokers are unfenced");
      Thread.sleep(20);
    }
    return null;
  }

  private Map<String, Uuid> topicIds() throws Exception {
    return new HashMap<>(node.metadata.image().topics().topicNameToIdView());
  }

  private Map<String, ResultOrError<Uuid>> findTopicIds(Collection<String> names) throws Exception {
    Map<String, Uuid> ids = topicIds();
    Map<String, ResultOrError<Uuid>> found = new HashMap<>();
    for (String name : names)
      found.put(name, ids.containsKey(name) ? ResultOrError.of(ids.get(name)) : new ResultOrError<>(Errors.UNKNOWN_TOPIC_OR_PARTITION, name));
    return found;
  }

  private Object alterConfigs(Map<ConfigResource, Map<String, Map.Entry<AlterConfigOp.OpType, String>>> changes, boolean validateOnly)
      throws IOException {
    Map<ConfigResource, Collection<AlterConfigOp>> operations = new HashMap<>();
    changes.forEach((resource, byName) -> operations.put(resource, byName.entrySet().stream()
        .map(each -> new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue().getValue()), each.getValue().getKey()))
        .toList()));
    var response = (IncrementalAlterConfigsResponse) send(new IncrementalAlterConfigsRequest.Builder(changes.keySet(), operations, validateOnly));
    return IncrementalAlterConfigsResponse.fromResponseData(response.data());
  }

  private List<?> createAcls(List<AclBinding> acls) throws IOException {
    var data = new CreateAclsRequestData().setCreations(acls.stream().map(CreateAclsRequest::aclCreation).toList());
    var response = (CreateAclsResponse) send(new CreateAclsRequest.Builder(data));
    return response.results().stream().map(result -> completedFuture(AclCreateResult.SUCCESS)).toList();
  }

  private List<?> deleteAcls(List<AclBindingFilter> filters) throws IOException {
    var data = new DeleteAclsRequestData().setFilters(filters.stream().map(DeleteAclsRequest::deleteAclsFilter).toList());
    var response = (DeleteAclsResponse) send(new DeleteAclsRequest.Builder(data));
    return response.filterResults().stream()
        .map(result -> result.matchingAcls().stream().map(DeleteAclsResponse::aclBinding).map(AclDeleteResult.AclBindingDeleteResult::new))
        .map(deleted -> completedFuture(new AclDeleteResult(deleted.toList())))
        .toList();
  }

  /** Fails the test if the response has any error. */
  private AbstractResponse send(AbstractRequest.Builder<?> builder) throws IOException {
    AbstractRequest request = builder.build();
    RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "adapter", 0);
    ByteBuffer frame = request.serializeWithHeader(header);
    try (Socket socket = new Socket("localhost", node.settings.controllerPort())) {
      socket.setSoTimeout(WAIT_MS_MAX);
      socket.getOutputStream().write(ByteBuffer.allocate(Integer.BYTES + frame.remaining()).putInt(frame.remaining()).put(frame).array());
      DataInputStream input = new DataInputStream(socket.getInputStream());
      AbstractResponse response = AbstractResponse.parseResponse(ByteBuffer.wrap(input.readNBytes(input.readInt())), header);
      if (response.errorCounts().keySet().stream().allMatch(Errors.NONE::equals)) return response;
      throw Findings.object("the controller refused a change: " + response);
    }
  }
}
