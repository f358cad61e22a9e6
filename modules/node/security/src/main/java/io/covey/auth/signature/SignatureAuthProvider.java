package io.covey.auth.signature;

import io.covey.auth.provider.AuthProvider;
import io.covey.auth.provider.AuthRequest;
import io.covey.auth.provider.AuthResult;
import io.covey.config.UnusableFileException;
import io.covey.config.WatchedFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates clients that sign with an access key, as with Aliyun's MQ for IoT. The user name is the access key, or
 * {@code Signature|<access key>|<instance>}. The password is the HMAC-SHA1 of the client id, or of its group id, which
 * ends at {@code @@@}.
 */
public final class SignatureAuthProvider implements AuthProvider {
    private static final String ALGORITHM = "HmacSHA1";
    private static final String MODE = "Signature";
    private static final String END_OF_GROUP = "@@@";

    private final WatchedFile<SignatureKeys> keys;
    private volatile boolean isClosed;

    /** The provider that has replaced this one in a reload. It decides whether this one's clients may stay. */
    private volatile @Nullable SignatureAuthProvider successor;

    private SignatureAuthProvider(WatchedFile<SignatureKeys> keys) {
        this.keys = keys;
    }

    public static SignatureAuthProvider open(Path path) throws UnusableFileException {
        return new SignatureAuthProvider(SignatureKeys.watch(path));
    }

    @Override
    public String name() {
        return "signature";
    }

    @Override
    public void check(AuthRequest client, Consumer<AuthResult> answer) {
        String user = client.userName();
        String accessKey = user == null ? "" : accessKey(user);
        String secret = keys.content().secretOf(accessKey);
        if (secret == null) {
            answer.accept(AuthResult.unknown());
        } else if (isSigned(client, secret)) {
            answer.accept(AuthResult.accepted(
                    accessKey,
                    () -> hasKey(accessKey, secret) ? null : "the client's access key was deleted or changed"));
        } else {
            answer.accept(AuthResult.refused("the signature does not match the client id and access key;"
                    + " the password is"
                    + " Base64(HMAC-SHA1(secret key, client id or group id))"));
        }
    }

    /** Keeps this provider's clients connected for as long as the other provider has their keys. */
    public void replaceWith(SignatureAuthProvider other) {
        successor = other;
    }

    private boolean hasKey(String accessKey, String secret) {
        SignatureAuthProvider next = successor;
        return next == null
                ? !isClosed && secret.equals(keys.content().secretOf(accessKey))
                : next.hasKey(accessKey, secret);
    }

    private static String accessKey(String user) {
        String[] parts = user.split("\\|", -1);
        return parts.length == 3 && parts[0].equals(MODE) ? parts[1] : user;
    }

    private static boolean isSigned(AuthRequest client, String secret) {
        String clientId = client.clientId();
        int group = clientId.indexOf(END_OF_GROUP);
        return isSignatureOf(clientId, secret, client.password())
                || group > 0 && isSignatureOf(clientId.substring(0, group), secret, client.password());
    }

    private static boolean isSignatureOf(String text, String secret, byte[] password) {
        return MessageDigest.isEqual(signature(text, secret).getBytes(StandardCharsets.US_ASCII), password);
    }

    public static String signature(String text, String secret) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM does not support " + ALGORITHM, e);
        }
    }

    @Override
    public void refresh() {
        keys.refresh();
    }

    @Override
    public int revision() {
        return keys.revision();
    }

    /** Revokes the credentials of this provider's clients, since nothing watches their keys any more. */
    @Override
    public void close() {
        isClosed = true;
    }
}
