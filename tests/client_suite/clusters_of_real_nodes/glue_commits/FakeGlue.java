import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * One database in AWS Glue, under any name that starts with `sales`. Each update increments a table's `VersionId`, and
 * one that names another version fails with ConcurrentModificationException. Source: Iceberg's GlueTableOperations.
 */
class FakeGlue {
    enum Fault { THROTTLED, RESPONSE_LOST, ERROR_AFTER_STORING, DENIED }

    private static final ObjectMapper JSON = new ObjectMapper();
    /** By the number of a request to the path /tested. An action is removed once it has succeeded. */
    final Map<Integer, Runnable> before = new ConcurrentHashMap<>();
    final Map<Integer, Fault> faults = new ConcurrentHashMap<>();
    final AtomicInteger requests = new AtomicInteger();
    final List<JsonNode> updates = new CopyOnWriteArrayList<>();
    final String url;
    private final Map<String, ObjectNode> tables = new HashMap<>();

    FakeGlue() throws IOException {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setExecutor(Executors.newCachedThreadPool());
        server.createContext("/", this::handle);
        server.start();
        url = "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void reset() {
        before.clear();
        faults.clear();
        requests.set(0);
        updates.clear();
    }

    private void handle(HttpExchange exchange) throws IOException {
        int number = exchange.getRequestURI().getPath().startsWith("/tested") ? requests.incrementAndGet() : 0;
        String action = exchange.getRequestHeaders().getFirst("X-Amz-Target");
        JsonNode request = JSON.readTree(exchange.getRequestBody());
        if (number > 0 && action.equals("AWSGlue.UpdateTable")) {
            updates.add(request);
        }
        before.getOrDefault(number, () -> {}).run();
        before.remove(number);
        Fault fault = faults.get(number);
        JsonNode answer = fault == Fault.THROTTLED ? error("ThrottlingException")
                : fault == Fault.DENIED ? error("AccessDeniedException") : answer(action, request);
        if (fault == Fault.ERROR_AFTER_STORING) {
            send(exchange, 500, error("InternalServiceException"));
        } else if (fault != Fault.RESPONSE_LOST) {
            send(exchange, answer.has("__type") ? 400 : 200, answer);
        }
        exchange.close();
    }

    private synchronized JsonNode answer(String action, JsonNode request) {
        boolean isRead = action.equals("AWSGlue.GetTable");
        String name = (isRead ? request : request.get("TableInput")).get("Name").asText();
        ObjectNode old = tables.get(name);
        if (!request.get("DatabaseName").asText().startsWith("sales") || old == null && !action.endsWith("CreateTable")) {
            return error("EntityNotFoundException");
        }
        if (isRead) {
            return JSON.createObjectNode().set("Table", old);
        }
        if (request.has("VersionId") && !request.get("VersionId").equals(old.get("VersionId"))) {
            return error("ConcurrentModificationException");
        }
        ObjectNode table = request.get("TableInput").deepCopy();
        ((ObjectNode) table.get("StorageDescriptor")).put("NumberOfBuckets", 0);
        tables.put(name, table.put("VersionId", String.valueOf(old == null ? 0 : old.get("VersionId").asInt() + 1)));
        return JSON.createObjectNode();
    }

    private static JsonNode error(String type) {
        return JSON.createObjectNode().put("__type", type).put("Message", type);
    }

    private static void send(HttpExchange exchange, int status, JsonNode body) throws IOException {
        byte[] bytes = body.toString().getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
