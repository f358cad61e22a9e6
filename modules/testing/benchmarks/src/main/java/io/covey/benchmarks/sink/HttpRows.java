package io.covey.benchmarks.sink;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.covey.benchmarks.report.DriverFailure;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;

/** Both ends of the HTTP target of the sinks benchmark. A row is a line of NDJSON. */
final class HttpRows {
    private HttpRows() {}

    /** Counts the lines of each request, on one thread. */
    static final class Receiver implements BenchTarget.Counter {
        private final AtomicLong rows = new AtomicLong();
        private final byte[] buffer = new byte[64 << 10];
        private final HttpServer server;

        Receiver(String url) {
            URI address = URI.create(url);
            try {
                server = HttpServer.create(new InetSocketAddress(address.getHost(), address.getPort()), 128);
            } catch (IOException e) {
                throw new DriverFailure("cannot listen at " + url + ": " + e.getMessage());
            }
            server.createContext("/", this::count);
            server.start();
        }

        private void count(HttpExchange exchange) throws IOException {
            try (exchange) {
                InputStream body = exchange.getRequestBody();
                long lines = 0;
                for (int length = body.read(buffer); length >= 0; length = body.read(buffer)) {
                    for (int i = 0; i < length; i++) {
                        lines += buffer[i] == '\n' ? 1 : 0;
                    }
                }
                rows.addAndGet(lines);
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NO_CONTENT, -1);
            }
        }

        @Override
        public long rows() {
            return rows.get();
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }

    /** Posts each batch over a persistent connection. */
    record Poster(String url) implements BenchTarget.Writer {
        @Override
        public void write(List<BenchTarget.Reading> batch) {
            try {
                HttpURLConnection request =
                        (HttpURLConnection) URI.create(url).toURL().openConnection();
                request.setDoOutput(true);
                request.setRequestProperty("Content-Type", "application/x-ndjson");
                try (OutputStream body = request.getOutputStream()) {
                    encode(batch).writeTo(body);
                }
                request.getInputStream().close(); // throws for an error status
            } catch (IOException e) {
                throw new DriverFailure("cannot post to " + url + ": " + e.getMessage());
            }
        }

        private static ByteArrayOutputStream encode(List<BenchTarget.Reading> batch) {
            ByteArrayOutputStream body = new ByteArrayOutputStream(batch.size() * 96);
            try (JsonGenerator json = SensorValues.JSON.createGenerator(ObjectWriteContext.empty(), body)) {
                for (BenchTarget.Reading reading : batch) {
                    SensorValues values = SensorValues.parse(reading.payload());
                    json.writeStartObject();
                    json.writeNumberProperty("timestamp", reading.receivedMillis());
                    json.writeStringProperty("device", reading.device());
                    json.writeNumberProperty("temp", values.temp());
                    json.writeNumberProperty("rpm", values.rpm());
                    json.writeEndObject();
                    json.writeRaw('\n');
                }
            }
            return body;
        }
    }
}
