package io.covey.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.rules.expression.RuleInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.SplittableRandom;

/** Messages and examples for tests. */
final class Inputs {
    /** 2024-03-01T11:00:00.250Z. */
    static final long NOW = 1_709_290_800_250L;

    private Inputs() {}

    /** Returns the lines of a resource, without empty lines and comments. */
    static List<String> resource(String name) {
        try (InputStream in = Inputs.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static RuleInput of(String payload) {
        return of(payload.getBytes(UTF_8));
    }

    static RuleInput of(byte[] payload) {
        return of("t/1", payload, "c1");
    }

    static RuleInput of(String topic, byte[] payload, String clientId) {
        return of(new Message(topic, payload, QoS.of(1), false, Properties.EMPTY, NOW - 1, Message.NEVER), clientId);
    }

    static RuleInput of(Message message, String clientId) {
        return new RuleInput(
                message, clientId, Identity.NONE, "192.0.2.7:50123", "n1", NOW, 42, new SplittableRandom(1)::nextLong);
    }
}
