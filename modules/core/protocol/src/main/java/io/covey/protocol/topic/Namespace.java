package io.covey.protocol.topic;

import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.Utf8;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The client ids and topics that a client can use. A tenant's client uses <em>local</em> names. The broker routes and
 * stores their <em>scoped</em> forms, which only this class builds and parses [tenant isolation].
 *
 * <table><caption>The names of the tenant acme</caption>
 * <tr><td>client id or topic {@code a/b}</td><td>{@code $tenants/acme/a/b}</td></tr>
 * <tr><td>topic {@code $a/b}</td><td>{@code $tenants$/acme/$a/b}, which {@code #} cannot match [MQTT-4.7.2-1]</td></tr>
 * <tr><td>{@code $share/g/a}</td><td>{@code $share/$tenant:g/$tenants/acme/a}, apart from a backend's group</td></tr>
 * </table>
 */
public final class Namespace {
    /** That of a client without a tenant. It has no scoped names. */
    public static final Namespace GLOBAL = new Namespace("");

    /** That of the operator's backend: the global names, and the scoped topics of all tenants. */
    public static final Namespace ALL = new Namespace("");

    /** Describes valid tenant names, for error messages. */
    public static final String NAME_SYNTAX = "1 to 64 letters, digits, - and _, starting with a letter or digit";

    private static final int NAME_CHARS_MAX = 64;
    private static final String ROOT = "$tenants/";
    private static final String SYSTEM_ROOT = "$tenants$/";
    private static final String SHARE = "$share/";
    private static final String GROUP = SHARE + "$tenant:";

    private final String tenant;
    private final String prefix;
    private final String systemPrefix;

    private Namespace(String tenant) {
        this.tenant = tenant;
        this.prefix = tenant.isEmpty() ? "" : ROOT + tenant + "/";
        this.systemPrefix = tenant.isEmpty() ? "" : SYSTEM_ROOT + tenant + "/";
    }

    /**
     * Returns the namespace of a tenant, or {@link #GLOBAL} for the empty string.
     *
     * @throws IllegalArgumentException if the name is invalid
     */
    public static Namespace of(String tenant) {
        if (!tenant.isEmpty() && !isValidName(tenant)) {
            throw new IllegalArgumentException("a tenant's name must have " + NAME_SYNTAX);
        }
        return tenant.isEmpty() ? GLOBAL : new Namespace(tenant);
    }

    /** Returns the namespace of a client id, a topic or a group; see {@link #tenantOf}. */
    public static Namespace containing(String name) {
        return of(tenantOf(name));
    }

    /** Returns the Topic Filter that matches in all tenants what this one matches in each. */
    public static String inAllTenants(String filter) {
        return (filter.startsWith("$") ? SYSTEM_ROOT : ROOT) + "+/" + filter;
    }

    public static boolean isValidName(String name) {
        return isValidName(name, 0, name.length());
    }

    private static boolean isValidName(String text, int from, int to) {
        for (int i = from; i < to; i++) {
            char c = text.charAt(i);
            boolean isPlain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!isPlain && (i == from || (c != '-' && c != '_'))) {
                return false;
            }
        }
        return to > from && to - from <= NAME_CHARS_MAX;
    }

    /** Returns whether a client id, topic or plain filter is below a root of the tenants, well formed or not. */
    public static boolean isScoped(String name) {
        return !name.isEmpty() && name.charAt(0) == '$' && (name.startsWith(ROOT) || name.startsWith(SYSTEM_ROOT));
    }

    /** Returns whether a scoped topic or filter is below the root of the topics that start with $. */
    public static boolean isSystem(String name) {
        return name.startsWith(SYSTEM_ROOT);
    }

    /** Returns whether a session or group belongs to a tenant, without allocating. */
    public static boolean isOfTenant(String name) {
        return isScoped(name) || name.startsWith(GROUP);
    }

    /** Returns the tenant of a client id, a topic or a tenant's own group, or the empty string. */
    public static String tenantOf(String name) {
        String plain = name.startsWith(GROUP) ? TopicFilters.plainFilter(name) : name;
        if (!isScoped(plain)) {
            return "";
        }
        int from = plain.indexOf('/') + 1;
        int to = plain.indexOf('/', from);
        return isValidName(plain, from, to) ? plain.substring(from, to) : "";
    }

    /** Returns whether a scoped topic is the form of some tenant's topic. */
    public static boolean isWellFormed(String topic) {
        String local = local(topic);
        return !tenantOf(topic).isEmpty() && !local.isEmpty() && local.startsWith("$") == isSystem(topic);
    }

    /** Returns a client id, topic or filter as the tenant sees it. Other names stay unchanged. */
    public static String local(String name) {
        if (!isScoped(name)) {
            return name.startsWith(GROUP)
                    ? SHARE + shareName(name) + "/" + local(TopicFilters.plainFilter(name))
                    : name;
        }
        int slash = name.indexOf('/', name.indexOf('/') + 1);
        if (slash < 0) {
            return name.endsWith("#") ? "#" : "";
        }
        return name.substring(slash + 1);
    }

    /** Returns the ShareName of a Shared Subscription as its members have sent it. */
    public static String shareName(String filter) {
        return shareName(filter.startsWith(GROUP) ? GROUP : SHARE, filter);
    }

    /** Returns a tenant's message as its clients see it. */
    public static Message local(Message scoped) {
        return scoped.local(Namespace::localCopy);
    }

    /** A backend may have set a Response Topic in another tenant, whose name must stay hidden. */
    private static Message localCopy(Message scoped) {
        if (!scoped.properties().contains(Property.RESPONSE_TOPIC)) {
            return scoped.withTopic(local(scoped.topic()), scoped.properties());
        }
        return rename(scoped, topic -> tenantOf(topic).isEmpty() || local(topic).isEmpty() ? topic : local(topic));
    }

    private static Message rename(Message message, UnaryOperator<String> topics) {
        Properties properties = message.properties();
        if (properties.contains(Property.RESPONSE_TOPIC)) {
            List<Properties.Entry> entries = properties.entries().stream()
                    .map(entry -> entry.property() == Property.RESPONSE_TOPIC
                            ? new Properties.Entry(entry.property(), topics.apply((String) entry.value()))
                            : entry)
                    .toList();
            properties = Properties.of(entries);
        }
        return message.withTopic(topics.apply(message.topic()), properties);
    }

    /** Returns the tenant's name, or the empty string. */
    public String tenant() {
        return tenant;
    }

    public boolean isTenant() {
        return !tenant.isEmpty();
    }

    /** Returns whether a scoped client id or topic belongs to this tenant. */
    public boolean owns(String name) {
        return isTenant() && (name.startsWith(prefix) || name.startsWith(systemPrefix));
    }

    /** Returns the scoped form of a client id or a user name. */
    public String id(String local) {
        return isTenant() ? prefix + local : local;
    }

    /** Returns the scoped form of a topic or a valid Topic Filter. */
    public String topic(String local) {
        if (!isTenant()) {
            return local;
        }
        if (TopicFilters.isValidShared(local)) {
            return GROUP + shareName(SHARE, local) + "/" + plainTopic(TopicFilters.plainFilter(local));
        }
        return plainTopic(local);
    }

    private static String shareName(String prefix, String filter) {
        return filter.substring(prefix.length(), filter.indexOf('/', prefix.length()));
    }

    private String plainTopic(String local) {
        return (local.startsWith("$") ? systemPrefix : prefix).concat(local);
    }

    /** Returns the scoped form of a message. A backend that replies to its Response Topic stays in the tenant. */
    public Message message(Message local) {
        return isTenant() ? rename(local, this::plainTopic) : local;
    }

    /** Returns whether MQTT can express the scoped forms of a topic and its Response Topic, for a backend. */
    public boolean fits(String topic, Properties properties) {
        if (!isTenant()) {
            return true;
        }
        String response = properties.string(Property.RESPONSE_TOPIC);
        return fits(topic) && (response == null || fits(response));
    }

    private boolean fits(String topic) {
        // A character has at most three bytes, so short topics need no count.
        return topic.length() < Utf8.BYTES_MAX / 4 || Utf8.fits(plainTopic(topic));
    }

    /** Returns the texts with which this tenant's scoped names start. */
    public List<String> prefixes() {
        return isTenant() ? List.of(prefix, systemPrefix) : List.of();
    }

    /** Returns the number of bytes that the scoped form of an ordinary topic adds. */
    public int prefixBytes() {
        return prefix.length();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || (other instanceof Namespace that && isTenant() && tenant.equals(that.tenant));
    }

    @Override
    public int hashCode() {
        return tenant.hashCode();
    }
}
