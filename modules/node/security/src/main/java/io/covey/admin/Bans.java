package io.covey.admin;

import io.covey.config.AddressRange;
import io.covey.config.ConfigurationException;
import io.covey.protocol.Message;
import io.covey.tls.Fingerprints;
import io.vertx.core.json.JsonObject;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Bans by client id, user name, address, network or certificate. Methods that change anything must run in
 * {@link Administration#run}, and throw a {@link ConfigurationException} for invalid input.
 */
public final class Bans {
    static final int REASON_CHARS_MAX = 500;

    /** The longest string of MQTT. */
    private static final int VALUE_CHARS_MAX = 65_535;

    private static final String REASON = "reason";
    private static final String BY = "by";

    private final AdminStore store;

    /** The distinct prefix lengths of the banned addresses. A lookup masks the client's address with each. */
    private volatile int[] prefixLengths = {};

    /** What a ban matches. The names are stored, so they must not change. */
    public enum Type {
        CLIENT,
        USER,
        ADDRESS,
        CERTIFICATE;

        /** Returns the name in the REST API. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        private String keyOf(String value) {
            return text() + "/" + value;
        }
    }

    /**
     * An active ban.
     *
     * @param remainingMillis the time until it expires, or {@link Message#NEVER}
     */
    public record Ban(Type type, String value, String reason, String by, long ageMillis, long remainingMillis) {}

    Bans(AdminStore store) {
        this.store = store;
        store.onBan(this::onRecord);
    }

    /** Notes a ban that the cache is about to get. A length stays after its last ban, and costs only a lookup. */
    private void onRecord(String key) {
        String prefix = Type.ADDRESS.keyOf("");
        if (key.startsWith(prefix)) {
            int bits = AddressRange.of(key.substring(prefix.length())).bits();
            prefixLengths = IntStream.concat(IntStream.of(prefixLengths), IntStream.of(bits))
                    .distinct()
                    .toArray();
        }
    }

    /** Describes the ban that applies to a client, or returns null. Does not block. */
    @Nullable
    String find(String clientId, @Nullable String user, String address) {
        NavigableMap<String, Message> bans = store.records(RecordKind.BAN);
        if (bans.isEmpty()) {
            return null;
        }
        String found = describe(bans.get(Type.CLIENT.keyOf(clientId)), "the client id");
        if (found == null && user != null) {
            found = describe(bans.get(Type.USER.keyOf(user)), "the user");
        }
        int[] lengths = prefixLengths;
        InetAddress parsed = found == null && lengths.length > 0 ? AddressRange.addressOf(address) : null;
        for (int i = 0; parsed != null && found == null && i < lengths.length; i++) {
            if (lengths[i] <= parsed.getAddress().length * Byte.SIZE) {
                found = describe(bans.get(Type.ADDRESS.keyOf(network(parsed, lengths[i]))), "the address");
            }
        }
        return found;
    }

    /** Describes the ban of a client certificate, or returns null. Does not block. */
    @Nullable
    String find(X509Certificate certificate) {
        NavigableMap<String, Message> bans = ofType(Type.CERTIFICATE);
        if (bans.isEmpty()) {
            return null;
        }
        for (String fingerprint : Fingerprints.ofVariants(certificate)) {
            String found = describe(bans.get(Type.CERTIFICATE.keyOf(fingerprint)), "the certificate");
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private NavigableMap<String, Message> ofType(Type type) {
        return store.records(RecordKind.BAN).subMap(type.keyOf(""), true, type.text() + (char) ('/' + 1), false);
    }

    private @Nullable String describe(@Nullable Message ban, String subject) {
        if (ban == null || Change.untilMillis(ban) <= store.nowMillis()) {
            return null;
        }
        String reason = RecordCache.json(ban).getString(REASON, "");
        return subject + " is banned" + (reason.isEmpty() ? "" : ": " + reason);
    }

    /** Returns the canonical text of the network with this prefix length, which for one address has no suffix. */
    private static String network(InetAddress address, int bits) {
        byte[] bytes = address.getAddress();
        for (int bit = bits; bit < bytes.length * Byte.SIZE; bit++) {
            bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> bit % Byte.SIZE);
        }
        try {
            String text = InetAddress.getByAddress(bytes).getHostAddress();
            return bits == bytes.length * Byte.SIZE ? text : text + "/" + bits;
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException("an address has 4 or 16 bytes", impossible);
        }
    }

    /** Returns the form in which a value is stored, so that all spellings of a network are one ban. */
    public static String canonical(Type type, String value) {
        if (value.isEmpty() || value.length() > VALUE_CHARS_MAX) {
            throw new ConfigurationException("the value of a ban must have 1 to " + VALUE_CHARS_MAX + " characters");
        }
        if (type == Type.CERTIFICATE) {
            return fingerprint(value);
        }
        try {
            AddressRange range = type == Type.ADDRESS ? AddressRange.of(value.strip()) : null;
            return range == null ? value : network(range.address(), range.bits());
        } catch (IllegalArgumentException invalid) {
            throw new ConfigurationException(String.valueOf(invalid.getMessage()));
        }
    }

    /** Also accepts the whole output of {@code openssl x509 -fingerprint}, and the spaces that Windows shows. */
    private static String fingerprint(String value) {
        String digits = value.replaceAll("(?i)^.*fingerprint=|[:\\s]", "").toUpperCase(Locale.ROOT);
        if (!digits.matches("[0-9A-F]{64}")) {
            throw new ConfigurationException(
                    "'" + value
                            + "' is not a SHA-256 fingerprint; expected the one that `covey client` shows, or the output of `openssl x509 -noout -fingerprint -sha256`");
        }
        return digits;
    }

    /** Returns the active bans, sorted by type and value. */
    public List<Ban> list() {
        List<Ban> bans = new ArrayList<>();
        for (Type type : Type.values()) {
            String prefix = type.keyOf("");
            ofType(type).keySet().forEach(key -> {
                Ban ban = get(type, key.substring(prefix.length()));
                if (ban != null) {
                    bans.add(ban);
                }
            });
        }
        return bans;
    }

    /** Returns the active ban of a {@link #canonical} value, or null. */
    public @Nullable Ban get(Type type, String value) {
        Message record = store.records(RecordKind.BAN).get(type.keyOf(value));
        long now = store.nowMillis();
        if (record == null || Change.untilMillis(record) <= now) {
            return null;
        }
        JsonObject json = RecordCache.json(record);
        long until = Change.untilMillis(record);
        return new Ban(
                type,
                value,
                json.getString(REASON, ""),
                json.getString(BY, ""),
                now - record.publishedAtMillis(),
                until == Message.NEVER ? until : until - now);
    }

    /**
     * Adds or replaces the ban of a {@link #canonical} value.
     *
     * @param seconds its duration, or 0 for a permanent ban
     */
    public void put(Type type, String value, String reason, String by, long seconds) {
        store.write(List.of(change(type, value, reason, by, seconds)));
    }

    Change change(Type type, String value, String reason, String by, long seconds) {
        if (reason.length() > REASON_CHARS_MAX || reason.chars().anyMatch(Character::isISOControl)) {
            throw new ConfigurationException(
                    "the reason must be one line of at most " + REASON_CHARS_MAX + " characters");
        }
        return new Change(
                RecordKind.BAN,
                type.keyOf(value),
                new JsonObject().put(REASON, reason).put(BY, by),
                seconds == 0 ? Message.NEVER : TimeUnit.SECONDS.toMillis(seconds));
    }

    /** Lifts the ban of a {@link #canonical} value. */
    public void delete(Type type, String value) {
        store.write(List.of(Change.delete(RecordKind.BAN, type.keyOf(value))));
    }
}
