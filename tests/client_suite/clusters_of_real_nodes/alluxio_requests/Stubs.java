import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;

/** S3 and Alluxio on loopback. The end of a key selects Alluxio's fault. */
final class Stubs {
    static final byte[] DATA = "0123456789".repeat(30_000).getBytes();
    private static final List<String> REQUESTS = new CopyOnWriteArrayList<>();
    static String s3;
    static String alluxio;

    /** Runs a test, and ends the servers with the process. */
    static void run(Callable<?> test) throws IOException {
        s3 = "http://127.0.0.1:" + serve("s3");
        int port = serve("alluxio");
        alluxio = "http://127.0.0.1:" + port + "/api/v1/s3";
        System.setProperty("starburst.alluxio-port", "" + port);
        System.setProperty("starburst.preloaded-folders", write("folders", "s3://bucket/hot/\n").toString());
        try {
            test.call();
            System.exit(0);
        } catch (Throwable failure) {
            failure.printStackTrace();
            System.exit(1);
        }
    }

    static Path write(String name, String text) throws IOException {
        Files.createDirectories(Path.of(name).toAbsolutePath().getParent());
        return Files.writeString(Path.of(name), text);
    }

    /** Checks which servers got requests since the last call. */
    static void expect(String... servers) {
        assert REQUESTS.equals(List.of(servers)) : REQUESTS;
        REQUESTS.clear();
    }

    static void endPause() throws ReflectiveOperationException {
        var until = PreloadedFolders.class.getDeclaredField("pausedUntil");
        until.setAccessible(true);
        until.set(null, System.nanoTime());
    }

    static void failsWithoutWrongBytes(InputStream body) {
        var received = new ByteArrayOutputStream();
        try (body) {
            body.transferTo(received);
            assert false : "no error";
        } catch (IOException expected) {
            assert Arrays.equals(received.toByteArray(), Arrays.copyOf(DATA, received.size())) : "wrong bytes";
        }
    }

    private static int serve(String name) throws IOException {
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            REQUESTS.add(name);
            exchange.getRequestBody().readAllBytes();
            respond(exchange, name.equals("alluxio"));
            exchange.close();
        });
        server.start();
        return server.getAddress().getPort();
    }

    private static void respond(HttpExchange exchange, boolean isAlluxio) throws IOException {
        String uri = exchange.getRequestURI().toString();
        boolean hasNodesKey = ("" + exchange.getRequestHeaders().getFirst("Authorization")).contains("Credential=node/");
        if (!isAlluxio && (!hasNodesKey || uri.contains("denied"))) {
            send(exchange, 403, "<Error><Code>AccessDenied</Code></Error>".getBytes());
        } else if (uri.contains("prefix=")) {
            send(exchange, 200, "<ListBucketResult></ListBucketResult>".getBytes());
        } else if (isAlluxio && uri.endsWith("missing")) {
            send(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>".getBytes());
        } else if (isAlluxio && uri.endsWith("broken")) {
            exchange.sendResponseHeaders(200, DATA.length);
            exchange.getResponseBody().write(DATA, 0, DATA.length / 2);
            exchange.getResponseBody().write("<Error><Code>InternalError</Code></Error>".getBytes());
            exchange.getResponseBody().flush();
            throw new IOException("the server closes the connection");
        } else if (exchange.getRequestMethod().equals("HEAD")) {
            exchange.getResponseHeaders().set("Content-Length", "" + DATA.length);
            exchange.getResponseHeaders().set("Last-Modified", "Fri, 01 Jan 2027 00:00:00 GMT");
            send(exchange, 200, new byte[0]);
        } else {
            send(exchange, 200, exchange.getRequestMethod().equals("GET") ? DATA : new byte[0]);
        }
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
        exchange.getResponseBody().write(body);
    }
}
