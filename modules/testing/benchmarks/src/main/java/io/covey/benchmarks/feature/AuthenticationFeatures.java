package io.covey.benchmarks.feature;

import static io.covey.benchmarks.feature.BlockingClient.message;
import static io.covey.benchmarks.feature.MessageFeatures.PAYLOAD;
import static io.covey.benchmarks.feature.Timing.Via.MQTT;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.sun.net.httpserver.HttpServer;
import io.covey.protocol.Properties;
import java.io.File;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** Times a connection with each method of authentication. */
final class AuthenticationFeatures {
    static final String ANONYMOUS = MQTT.of("connect anonymously");

    private AuthenticationFeatures() {}

    static void run(Bench bench) throws IOException, GeneralSecurityException, SQLException {
        bench.onBoth(broker -> anonymous(bench, broker));
        passwords(bench);
        tokens(bench);
        services(bench);
        certificates(bench);
    }

    static void anonymous(Bench bench, Broker broker) throws IOException {
        bench.time(broker, MQTT, "connect anonymously", 1)
                .repeat(run -> broker.client("c" + run).close());
    }

    static void connect(Broker broker, String user, String password) throws IOException {
        BlockingClient.open(broker.port)
                .connect(BlockingClient.connectPacket(user, Properties.EMPTY, user, password))
                .close();
    }

    private static void passwords(Bench bench) throws IOException, GeneralSecurityException {
        String hash = Credentials.mosquittoHash();
        Credentials.Scram scram = new Credentials.Scram();
        for (int users : new int[] {1_000, 100_000}) {
            Bench.Steps steps = broker -> bench.time(broker, MQTT, "connect with a password, by users", users)
                    .repeat(run -> connect(broker, "user" + run % users, Credentials.PASSWORD));
            bench.onMosquitto("password_file " + bench.file(users, i -> "user" + i + ":" + hash), steps);
            String scramHash = scram.hash();
            String file = bench.file(users, i -> "user" + i + ":" + hash + "\nscram" + i + ":" + scramHash);
            String keys = bench.file(users / 10, i -> "key" + i + ":" + Credentials.PASSWORD);
            bench.onCovey(Map.of("auth.password-file", file, "auth.signature-file", keys), node -> {
                steps.run(node);
                bench.time(node, MQTT, "connect with SCRAM, by users", users)
                        .against(ANONYMOUS)
                        .repeat(run -> {
                            try (BlockingClient client = BlockingClient.open(node.port)) {
                                scram.authenticate(client, "scram" + run % users);
                            }
                        });
                bench.time(node, MQTT, "connect with a signature, by keys", users / 10)
                        .against(ANONYMOUS)
                        .repeat(run -> {
                            String key = "key" + run % (users / 10);
                            connect(
                                    node,
                                    key,
                                    Credentials.base64(
                                            Credentials.hmac("HmacSHA1", Credentials.PASSWORD.getBytes(UTF_8), key)));
                        });
            });
        }
    }

    /** Each token is new, and signed by the last key of its kind. */
    private static void tokens(Bench bench) throws IOException, GeneralSecurityException {
        for (int count : new int[] {1, 20}) {
            List<JWK> keys = new ArrayList<>();
            Map<String, Credentials.TokenKey> signers = new LinkedHashMap<>();
            for (String algorithm : List.of("HS256", "RS256", "ES256", "EdDSA")) {
                for (int i = 0; i < count; i++) {
                    Credentials.TokenKey key = Credentials.TokenKey.generate(algorithm);
                    signers.put(algorithm, key);
                    keys.add(key.jwk());
                }
            }
            String file = bench.file(1, i -> new JWKSet(keys).toString(false));
            bench.onCovey(Map.of("auth.jwt.key-file", file), node -> {
                for (Credentials.TokenKey key : signers.values()) {
                    bench.time(node, MQTT, "connect with " + key.algorithm() + ", by keys", count)
                            .against(
                                    key.algorithm().equals("HS256")
                                            ? ANONYMOUS
                                            : MQTT.of("connect with HS256, by keys"))
                            .repeat(run -> connect(node, "d" + run, key.token(Map.of("sub", "d" + run))));
                }
            });
        }
    }

    private static void services(Bench bench) throws IOException, GeneralSecurityException, SQLException {
        Function<String, Bench.Steps> connects = method -> node -> bench.time(node, MQTT, "connect with " + method, 1)
                .against(ANONYMOUS)
                .repeat(run -> connect(node, "user" + run, Credentials.PASSWORD));
        bench.onCovey(
                Map.of("plugins.bench.directory", bench.pluginDirectory(), "auth.plugins", "bench"),
                connects.apply("a plugin"));
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.sendResponseHeaders(HttpURLConnection.HTTP_NO_CONTENT, -1);
            }
        });
        service.start();
        try {
            bench.onCovey(
                    Map.of(
                            "auth.http.url",
                            "http://127.0.0.1:" + service.getAddress().getPort()),
                    connects.apply("an HTTP service"));
        } finally {
            service.stop(0);
        }
        if (!bench.options.postgres.isEmpty()) {
            String query = "SELECT '" + Credentials.mosquittoHash() + "' AS password_hash WHERE %u <> ''";
            bench.onCovey(
                    Map.of("auth.sql.url", bench.options.postgres, "auth.sql.user", "bench", "auth.sql.query", query),
                    connects.apply("a database"));
        }
    }

    /** Both sides have the same self-signed certificate. Each connection has a full handshake. */
    private static void certificates(Bench bench) throws IOException, GeneralSecurityException {
        Path directory = bench.directory();
        String key = directory.resolve("key.pem").toString();
        String certificate = directory.resolve("certificate.pem").toString();
        String store = directory.resolve("both.p12").toString();
        bench.execute(List.of(("openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost -keyout " + key
                        + " -out " + certificate)
                .split(" ", -1)));
        bench.execute(List.of(
                "openssl",
                "pkcs12",
                "-export",
                "-inkey",
                key,
                "-in",
                certificate,
                "-passout",
                "pass:bench",
                "-out",
                store));
        KeyStore own = KeyStore.getInstance(new File(store), "bench".toCharArray());
        KeyManagerFactory identity = KeyManagerFactory.getInstance("SunX509");
        identity.init(own, "bench".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(own);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(identity.getKeyManagers(), trust.getTrustManagers(), null);
        context.getClientSessionContext().setSessionCacheSize(1);
        Bench.Steps steps = broker -> {
            bench.time(broker, MQTT, "connect with mutual TLS", 1).repeat(run -> {
                SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket("localhost", broker.port + 2);
                BlockingClient.over(socket).connect("t" + run, 0).abort();
                Collections.list(context.getClientSessionContext().getIds())
                        .forEach(id ->
                                context.getClientSessionContext().getSession(id).invalidate());
            });
            BlockingClient client =
                    BlockingClient.over(context.getSocketFactory().createSocket("localhost", broker.port + 2));
            client.connect("secure", 0).subscribe("tls");
            MessageFeatures.stream(
                    bench.time(broker, MQTT, "stream over TLS", 1),
                    client,
                    client,
                    i -> message("tls", PAYLOAD, false));
            client.abort();
        };
        bench.onCovey(
                Map.of(
                        "listeners.secure.type", "tls",
                        "listeners.secure.port", bench.nextPort() + 2,
                        "listeners.secure.certificate-file", certificate,
                        "listeners.secure.key-file", key,
                        "listeners.secure.client-ca-file", certificate),
                steps);
        bench.onMosquitto(
                "listener " + (bench.nextPort() + 2) + " 127.0.0.1\nrequire_certificate true\ncafile " + certificate
                        + "\ncertfile " + certificate + "\nkeyfile " + key,
                steps);
    }
}
