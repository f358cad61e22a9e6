package io.covey.targets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.config.HttpSinkKeys;
import io.covey.config.Secret;
import io.covey.config.TargetKeys;
import io.covey.redaction.SecretMask;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The secrets of an HTTP sink, and the headers made from them. Secret files are reloaded. Thread-safe. */
final class HttpCredentials {
    private static final Logger LOG = LoggerFactory.getLogger(HttpCredentials.class);
    private static final long RELOAD_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String sink;
    private final String header;
    private final String userName;
    private final Secret password;
    private final Secret authorization;
    private final Secret signingSecret;

    private volatile @Nullable WebhookSigner signer;
    private String signerKeys = "";
    private long reloadedNanos = System.nanoTime() - RELOAD_NANOS;

    HttpCredentials(SinkSection section) {
        sink = section.name();
        header = section.get(HttpSinkKeys.AUTHORIZATION_HEADER);
        userName = section.get(TargetKeys.USER_NAME);
        password = section.get(TargetKeys.PASSWORD);
        authorization = section.get(HttpSinkKeys.AUTHORIZATION);
        signingSecret = section.get(HttpSinkKeys.SIGNING_SECRET);
        if (!HttpTargetSettings.isHeaderName(header)) {
            throw section.notAllowed(HttpSinkKeys.AUTHORIZATION_HEADER, "a header name");
        }
        if (!HttpTargetSettings.isHeaderValue(text(authorization))) {
            throw section.notAllowed(HttpSinkKeys.AUTHORIZATION, "****", "a header value in printable ASCII");
        }
        if (password.bytes() != null) {
            section.require(TargetKeys.USER_NAME, "the user name that belongs to the password");
        }
        if (!userName.isEmpty() && authorization.bytes() != null && header.equalsIgnoreCase("Authorization")) {
            throw section.notAllowed(TargetKeys.USER_NAME, "no user name, because authorization is set");
        }
        try {
            updateSigner();
        } catch (IllegalArgumentException invalid) {
            throw section.notAllowed(HttpSinkKeys.SIGNING_SECRET, "****", String.valueOf(invalid.getMessage()));
        }
    }

    private static String text(Secret secret) {
        byte[] bytes = secret.bytes();
        return bytes == null ? "" : new String(bytes, UTF_8);
    }

    private void updateSigner() {
        String keys = text(signingSecret);
        if (!keys.equals(signerKeys)) {
            signerKeys = keys; // also if they are invalid, so that the error is logged only once
            signer = new WebhookSigner(keys);
        }
    }

    /** Reloads the secret files, at most once per second. Blocks on disk I/O. */
    synchronized void reload() {
        if (System.nanoTime() - reloadedNanos < RELOAD_NANOS) {
            return;
        }
        reloadedNanos = System.nanoTime();
        password.refresh();
        authorization.refresh();
        signingSecret.refresh();
        try {
            updateSigner();
        } catch (IllegalArgumentException invalid) {
            LOG.warn(
                    "invalid signing secret, keeping the previous one; sink={} expected={}",
                    sink,
                    invalid.getMessage());
        }
    }

    /** Adds the credentials and the headers of Standard Webhooks. */
    void addHeaders(Map<String, String> headers, String deliveryId, byte[] body) {
        if (!userName.isEmpty()) {
            headers.put("Authorization", "Basic " + basic());
        }
        if (authorization.bytes() != null) {
            headers.put(header, text(authorization));
        }
        long now = TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis());
        headers.put("webhook-id", deliveryId);
        headers.put("webhook-timestamp", Long.toString(now));
        WebhookSigner current = signer;
        if (current != null) {
            headers.put("webhook-signature", current.sign(deliveryId, now, body));
        }
    }

    private String basic() {
        return Base64.getEncoder().encodeToString((userName + ":" + text(password)).getBytes(UTF_8));
    }

    /** Masks the credentials in a response, because some servers quote the request. */
    String maskIn(String response) {
        String value = text(authorization);
        SecretMask secrets = new SecretMask();
        secrets.add(value.substring(value.lastIndexOf(' ') + 1));
        if (!userName.isEmpty()) {
            secrets.addUserInfo(userName + ":" + text(password));
        }
        return secrets.maskIn(response);
    }
}
