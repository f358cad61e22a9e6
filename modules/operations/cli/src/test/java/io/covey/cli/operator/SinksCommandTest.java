package io.covey.cli.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.covey.cli.Main;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Replays dead letters on a node that needs several requests for them. */
class SinksCommandTest {
    private static final String SLICE = "{\"replayed\": 5, \"remaining\": 7}";

    private final List<String> queries = new CopyOnWriteArrayList<>();
    private final StringWriter errors = new StringWriter();

    private int replay(String... responses) throws IOException {
        Iterator<String> bodies = List.of(responses).iterator();
        HttpServer node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        node.createContext("/api/v1/sinks/s/dead-letters/replay", exchange -> {
            queries.add(String.valueOf(exchange.getRequestURI().getQuery()));
            String body = bodies.next();
            exchange.sendResponseHeaders(body.contains("error") ? 503 : 200, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        });
        node.start();
        try {
            String address = "http://127.0.0.1:" + node.getAddress().getPort();
            return Main.commandLine()
                    .setErr(new PrintWriter(errors, true))
                    .execute("sinks", "s", "--replay", "--management", address);
        } finally {
            node.stop(0);
        }
    }

    @Test
    void theRequestIsRepeatedForWhatRemains() throws IOException {
        assertThat(replay(SLICE, "{\"replayed\": 7, \"remaining\": 0}")).isZero();
        assertThat(queries).containsExactly("null", "limit=7");
    }

    @Test
    void aLaterFailureFailsTheCommand() throws IOException {
        assertThat(replay(SLICE, "{\"replayed\": 1, \"failed\": 0, \"remaining\": 6, \"error\": \"a quota\"}"))
                .isEqualTo(2);
        assertThat(errors.toString()).contains("a quota");
    }
}
