package io.covey.auth.password;

import com.ongres.scram.common.ClientFirstMessage;
import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.exception.ScramParseException;
import io.covey.auth.hash.ScramHash;
import io.covey.auth.provider.AuthExchange;
import io.covey.auth.provider.AuthResult;
import io.covey.protocol.ReasonCode;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * SCRAM-SHA-256 [RFC 5802, RFC 7677]: client and broker prove to each other that they know the password, without
 * sending it.
 */
final class ScramExchange implements AuthExchange {
    static final String METHOD = "SCRAM-SHA-256";

    private static final int NONCE_CHARACTERS = 24;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Function<String, ScramHash> hashes;
    private final Supplier<String> nonces;
    private @Nullable Challenge challenge;

    /**
     * The pending challenge.
     *
     * @param header the client's GS2 header, in Base64
     * @param firstMessages the client's first message without that header, followed by the broker's
     */
    private record Challenge(String user, ScramHash hash, String nonce, String header, String firstMessages) {}

    /** @param hashes returns a user's hash or, for an unknown user, one that matches no password */
    ScramExchange(Function<String, ScramHash> hashes) {
        this(hashes, () -> ScramFunctions.nonce(NONCE_CHARACTERS, RANDOM));
    }

    ScramExchange(Function<String, ScramHash> hashes, Supplier<String> nonces) {
        this.hashes = hashes;
        this.nonces = nonces;
    }

    @Override
    public void next(byte[] data, Consumer<Reply> answer) {
        String message = new String(data, StandardCharsets.UTF_8);
        Challenge open = challenge;
        answer.accept(open == null ? first(message) : last(message, open));
    }

    /** Returns the user that the client's next message is about. The message may be malformed. */
    String userOf(byte[] data) {
        return challenge == null ? userIn(new String(data, StandardCharsets.UTF_8)) : challenge.user;
    }

    /** Reads the name from a first message, since the parser returns it in escaped form [RFC 5802, 5.1]. */
    private static String userIn(String message) {
        String[] fields = message.split(",", -1);
        return fields.length < 3 || !fields[2].startsWith("n=")
                ? ""
                : fields[2].substring("n=".length()).replace("=2C", ",").replace("=3D", "=");
    }

    private Reply first(String message) {
        try {
            ClientFirstMessage first = ClientFirstMessage.parseFrom(message);
            if (first.isChannelBindingRequired()) {
                return Reply.end(AuthResult.refused("SCRAM with channel binding is not supported"));
            }
            String user = userIn(message);
            ScramHash hash = hashes.apply(user);
            String nonce = first.getClientNonce() + nonces.get();
            String reply =
                    "r=" + nonce + ",s=" + Base64.getEncoder().encodeToString(hash.salt()) + ",i=" + hash.iterations();
            int header = message.indexOf(',', message.indexOf(',') + 1) + 1;
            challenge = new Challenge(
                    user,
                    hash,
                    nonce,
                    Base64.getEncoder()
                            .encodeToString(message.substring(0, header).getBytes(StandardCharsets.UTF_8)),
                    message.substring(header) + "," + reply);
            return new Reply(null, reply.getBytes(StandardCharsets.UTF_8));
        } catch (ScramParseException | IllegalArgumentException malformed) {
            return malformed();
        }
    }

    private static Reply last(String message, Challenge open) {
        int proofAt = message.lastIndexOf(",p=");
        String unproved = message.substring(0, Math.max(proofAt, 0));
        String expected = "c=" + open.header + ",r=" + open.nonce;
        if (!unproved.equals(expected) && !unproved.startsWith(expected + ",")) {
            return malformed();
        }
        byte[] proof;
        try {
            proof = Base64.getDecoder().decode(message.substring(proofAt + 3));
        } catch (IllegalArgumentException noBase64) {
            return malformed();
        }
        String all = open.firstMessages + "," + unproved;
        boolean proved = proof.length == open.hash.storedKey().length
                && ScramFunctions.verifyClientProof(ScramHash.MECHANISM, proof, open.hash.storedKey(), all);
        if (!proved) {
            return Reply.end(AuthResult.refused(""));
        }
        byte[] signature = ScramFunctions.serverSignature(ScramHash.MECHANISM, open.hash.serverKey(), all);
        String reply = "v=" + Base64.getEncoder().encodeToString(signature);
        return new Reply(AuthResult.accepted(open.user), reply.getBytes(StandardCharsets.UTF_8));
    }

    private static Reply malformed() {
        return Reply.end(
                new AuthResult.Refused(ReasonCode.PROTOCOL_ERROR, "the Authentication Data is not a SCRAM message"));
    }
}
