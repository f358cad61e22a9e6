package io.covey.cli.mosquitto;

import io.covey.cli.mosquitto.SecurityImport.Policy;
import io.covey.config.ConfigurationException;
import io.covey.protocol.topic.Namespace;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Translates Mosquitto's listeners, and decides which authentication and ACL each one gets. */
final class ListenerImport {
    private static final String ALL_ADDRESSES = "0.0.0.0";
    private static final List<String> WILDCARDS = List.of(ALL_ADDRESSES, "[::]", "[::0]");
    private static final String DEFAULT_NAME = "tcp";
    private static final long DEFAULT_PORT = 1883;
    private static final long MANAGEMENT_PORT = 8080;
    private static final long PORT_MAX = 65_535;

    private final MosquittoFile source;
    private final SecurityImport security;
    private final ImportResult result;
    private final Set<Long> ports = new HashSet<>();
    private final Map<String, MosquittoOption> mountPoints = new HashMap<>();
    private final List<MosquittoOption> connectionLimits = new ArrayList<>();
    private final List<MosquittoOption> aliasLimits = new ArrayList<>();

    /** The policy of each listener, by its name in Covey. */
    private final Map<String, Policy> policies = new LinkedHashMap<>();

    ListenerImport(MosquittoFile source, SecurityImport security, ImportResult result) {
        this.source = source;
        this.security = security;
        this.result = result;
    }

    void translate() {
        MosquittoSection implicit = source.defaultListener;
        boolean hasImplicit = implicit.has("port") || implicit.has("bind_address");
        // Without any listener, Mosquitto serves anonymous clients on the loopback interface.
        boolean localOnly = !hasImplicit && source.listeners.isEmpty();
        List<MosquittoSection> listeners = new ArrayList<>(source.listeners);
        if (hasImplicit || localOnly) {
            listeners.add(0, implicit);
        } else {
            reportOrphans(implicit);
        }
        listeners.removeIf(this::skipsHttpListener);
        translateAll(listeners, localOnly);
        mergeAddressFamilies();
        if (policies.entrySet().stream().anyMatch(each -> isRestricted(each.getKey(), each.getValue()))) {
            security.protectManagementPort();
        }
        if (!policies.containsKey(DEFAULT_NAME)) {
            result.set("listeners.tcp.enabled", false);
        }
        policies.forEach(this::rejectIfClosed);
        applyPolicies();
        if (policies.values().stream().anyMatch(policy -> policy.accessFile() == null)) {
            // Mosquitto has no client events, which show the addresses of other clients.
            result.set("access.open-events", false);
            if (policies.values().stream().anyMatch(policy -> policy.accessFile() != null)) {
                result.set("access.allow-without-rules", true); // as on Mosquitto's listeners without an acl_file
            }
        }
        connectionLimits.addAll(source.global.takeAll("global_max_connections", "global_max_clients"));
        connectionLimits.removeIf(option -> option.number() < 0);
        applyLowest(connectionLimits, "mqtt.connections", 1);
        applyLowest(aliasLimits, "mqtt.topic-alias-maximum", 0);
        avoidManagementPort();
    }

    private boolean skipsHttpListener(MosquittoSection listener) {
        Optional<MosquittoOption> http =
                listener.peek("protocol").filter(option -> option.word().equals("http_api"));
        http.ifPresent(option -> result.warn(
                option, "this HTTP listener is skipped; Covey's dashboard and REST API are on the management port"));
        return http.isPresent();
    }

    private void translateAll(List<MosquittoSection> listeners, boolean localOnly) {
        Policy shared = security.read(source.global, localOnly);
        List<MosquittoOption> global = source.global.takeAll("global_plugin");
        List<MosquittoOption> loaded = source.global.takeAll("plugin_load");
        List<MosquittoOption> unused = new ArrayList<>(loaded);
        for (MosquittoSection listener : listeners) {
            List<MosquittoOption> plugins = new ArrayList<>(global);
            for (MosquittoOption use : listener.takeAll("plugin_use")) {
                plugins.add(loaded.stream()
                        .filter(plugin -> plugin.word().equals(use.word()))
                        .findFirst()
                        .orElseThrow(() -> use.invalid("the name in a plugin_load line")));
            }
            unused.removeAll(plugins);
            Policy base =
                    security.withPlugins(source.isPerListener() ? security.read(listener, localOnly) : shared, plugins);
            Policy policy = listener.take("listener_allow_anonymous")
                    .map(option -> base.withAnonymous(option.isTrue()))
                    .orElse(base);
            security.checkAcl(policy);
            policies.put(translate(listener, localOnly ? "localhost" : ALL_ADDRESSES), policy);
            UntranslatedOptions.report(listener, result);
        }
        unused.forEach(
                plugin -> result.warn(plugin, "left out, because no MQTT listener has a plugin_use line for it"));
        source.plugins.values().forEach(options -> UntranslatedOptions.report(options, result));
    }

    private boolean isRestricted(String name, Policy policy) {
        return !policy.equals(new Policy(true, null, null))
                || result.isSet("listeners." + name + ".client-ca-file")
                || result.isSet("listeners." + name + ".socket-file");
    }

    /** Joins the IPv4 and the IPv6 listener of a port, because Java binds a wildcard address for both. */
    private void mergeAddressFamilies() {
        Map<String, String> byAddress = new HashMap<>();
        for (String name : List.copyOf(policies.keySet())) {
            Map<String, Object> keys = result.section("listeners." + name + ".");
            if (keys.remove("address-family") == null) {
                continue;
            }
            Object host = keys.remove("host");
            String first = byAddress.putIfAbsent(
                    keys.get("port") + " " + (WILDCARDS.contains(String.valueOf(host)) ? "" : host), name);
            if (first == null) {
                continue;
            }
            Map<String, Object> firstKeys = result.section("listeners." + first + ".");
            firstKeys.keySet().removeAll(List.of("address-family", "host"));
            if (!keys.equals(firstKeys) || !Objects.equals(policies.get(name), policies.get(first))) {
                result.errors.add("the IPv4 and IPv6 listeners on port " + keys.get("port")
                        + " differ; give them the same options, or different ports");
            }
            if (!result.get("listeners." + first + ".address-family")
                    .equals(result.get("listeners." + name + ".address-family"))) {
                result.set("listeners." + first + ".address-family", "any");
            }
            result.removeSection("listeners." + name + ".");
            policies.remove(name);
        }
    }

    /** Rejects a listener that no client can use. Such a file is usually written for Mosquitto 1, whose default differs. */
    private void rejectIfClosed(String name, Policy policy) {
        String prefix = "listeners." + name + ".";
        if (!policy.anonymous() && policy.passwordFile() == null && !result.isSet(prefix + "certificate-identity")) {
            String where = result.isSet(prefix + "port") ? "port " + result.get(prefix + "port") : "a Unix socket";
            result.errors.add("the listener on " + where + " accepts no client; add password_file, or"
                    + " 'allow_anonymous true', which was the default before Mosquitto 2");
        }
    }

    /** Reports listener options that precede every listener. Mosquitto's versions differ in what they do with them. */
    private void reportOrphans(MosquittoSection orphans) {
        orphans.take("max_connections").filter(option -> option.number() >= 0).ifPresent(connectionLimits::add);
        for (MosquittoOption option : orphans.takeRest()) {
            if (List.of("allow_anonymous", "protocol", "max_topic_alias").contains(option.name())) {
                result.warn(option, "applies to no listener, because no 'listener' line precedes it in its file");
            } else {
                result.reject(option, "would protect no listener; move it below the 'listener' line that it is for");
            }
        }
    }

    /** Translates one listener, and returns its name. */
    private String translate(MosquittoSection section, String defaultHost) {
        Optional<MosquittoOption> line = section.take("listener", "port");
        long port = line.map(MosquittoOption::number).orElse(DEFAULT_PORT);
        Optional<String> address = line.filter(option ->
                        option.words().size() > 1 && !option.words().get(1).startsWith("#"))
                .map(option -> option.words().get(1))
                .or(() -> section.take("bind_address").map(MosquittoOption::word));
        if (port < 0 || port > PORT_MAX || (port == 0 && address.isEmpty())) {
            throw line.orElseThrow().invalid("a port from 1 to 65535, or 0 and the path of a Unix socket");
        }
        String type = type(section, port == 0);
        String name = name(type, port);
        String prefix = "listeners." + name + ".";
        result.set(prefix + "type", type);
        if (port == 0) {
            result.set(prefix + "socket-file", line.orElseThrow().outputPath(address.orElseThrow()));
        } else {
            DockerSetup.Binding binding =
                    source.docker.onHost(new DockerSetup.Binding(host(section, address.orElse(defaultHost)), port));
            result.set(prefix + "host", binding.host());
            result.set(prefix + "port", binding.port());
            ports.add(binding.port());
            family(section, address.orElse("")).ifPresent(family -> result.set(prefix + "address-family", family));
        }
        if (type.endsWith("websocket")) {
            line.ifPresent(option ->
                    result.warn(option, "Covey serves the paths /mqtt, /ws and /; list others in " + prefix + "paths"));
        }
        new TlsImport(section, prefix, result).translate();
        clientOptions(section, prefix);
        return name;
    }

    private String type(MosquittoSection section, boolean unix) {
        Optional<MosquittoOption> protocol = section.take("protocol");
        if (protocol.isPresent()
                && !List.of("mqtt", "websockets").contains(protocol.get().word())) {
            throw protocol.get().invalid("mqtt, websockets or http_api");
        }
        Optional<MosquittoOption> webSocket =
                protocol.filter(option -> option.word().equals("websockets"));
        if (unix) {
            webSocket.ifPresent(option -> result.reject(option, "a Unix socket serves plain MQTT only"));
            return "unix";
        }
        if (section.has("certfile")) {
            return webSocket.isPresent() ? "secure-websocket" : "tls";
        }
        return webSocket.isPresent() ? "websocket" : "tcp";
    }

    private String name(String type, long port) {
        String name = policies.containsKey(type) && port > 0 ? type + "-" + port : type;
        return policies.containsKey(name) ? name + "-" + (policies.size() + 1) : name;
    }

    private String host(MosquittoSection section, String given) {
        String host = section.take("bind_interface").map(this::interfaceAddress).orElse(given);
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }

    /** Returns the only IP version that a listener serves. In Covey, either wildcard address includes both. */
    private static Optional<String> family(MosquittoSection section, String address) {
        Optional<MosquittoOption> domain = section.take("socket_domain");
        if (domain.isPresent() && !List.of("ipv4", "ipv6").contains(domain.get().word())) {
            throw domain.get().invalid("ipv4 or ipv6");
        }
        return domain.map(MosquittoOption::word).or(() -> switch (address) {
            case ALL_ADDRESSES -> Optional.of("ipv4");
            case "::", "[::]", "::0" -> Optional.of("ipv6");
            default -> Optional.empty();
        });
    }

    private String interfaceAddress(MosquittoOption option) {
        try {
            String address = Optional.ofNullable(NetworkInterface.getByName(option.word())).stream()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(Inet4Address.class::isInstance)
                    .map(InetAddress::getHostAddress)
                    .findFirst()
                    .orElseThrow(() -> option.invalid("an interface of this machine that has an IPv4 address"));
            result.warn(
                    option, "Covey listens on the interface's current address, " + address + ", even if it changes");
            return address;
        } catch (SocketException e) {
            throw new ConfigurationException(option.location() + ": cannot list the interfaces: " + e.getMessage());
        }
    }

    private void clientOptions(MosquittoSection section, String prefix) {
        section.takeIfTrue("use_username_as_clientid")
                .ifPresent(option -> result.set(prefix + "user-name-as-client-id", true));
        section.take("mount_point").ifPresent(option -> mountPoint(option, prefix));
        section.take("max_connections").ifPresent(connectionLimits::add);
        section.take("max_topic_alias").ifPresent(aliasLimits::add);
        section.take("max_qos", "maximum_qos")
                .filter(option -> option.number() < 2)
                .ifPresent(option ->
                        result.reject(option, "Covey would accept every QoS; use a rule with 'qos' in access.rules"));
        List<String> origins = section.takeAll("websockets_origin").stream()
                .map(MosquittoOption::text)
                .toList();
        if (!origins.isEmpty()) {
            result.set(prefix + "allowed-origins", origins);
        }
    }

    /** Translates a mount point to a tenant. Different mount points must not become one tenant. */
    private void mountPoint(MosquittoOption option, String prefix) {
        String tenant = option.text().replaceAll("^/+|/+$", "").replaceAll("[^A-Za-z0-9_-]+", "-");
        MosquittoOption first = mountPoints.computeIfAbsent(tenant, unused -> option);
        if (!Namespace.isValidName(tenant)) {
            result.reject(option, "cannot become a tenant, whose name must have " + Namespace.NAME_SYNTAX);
        } else if (!first.text().equals(option.text())) {
            result.reject(option, "would become the tenant " + tenant + ", like " + first.location());
        } else {
            result.set(prefix + "tenant", tenant);
            result.warn(
                    option,
                    "becomes the tenant " + tenant + ". Remove the mount point from its ACL rules. Other listeners"
                            + " see its topics only under $tenants/" + tenant
                            + "/, and only for users in tenancy.backends");
        }
    }

    /** Uses the node-wide keys if all listeners agree. Otherwise the node grants nothing that a listener could inherit. */
    private void applyPolicies() {
        if (Set.copyOf(policies.values()).size() == 1) {
            security.applyToNode(policies.values().iterator().next());
        } else {
            security.applyToNode(new Policy(false, null, null));
            policies.forEach((name, policy) -> security.applyToListener(policy, "listeners." + name + "."));
        }
    }

    /** Sets a node-wide key to the lowest of the listeners' limits, so that none is exceeded. */
    private void applyLowest(List<MosquittoOption> limits, String key, long minimum) {
        limits.stream().min(Comparator.comparingLong(MosquittoOption::number)).ifPresent(lowest -> {
            result.set(key, Math.max(minimum, lowest.number()));
            if (policies.size() > 1 && !lowest.name().startsWith("global_")) {
                result.warn(lowest, "Covey has one limit for all listeners, and uses this one; check " + key);
            }
        });
    }

    private void avoidManagementPort() {
        long port = MANAGEMENT_PORT;
        while (ports.contains(port)) {
            port++;
        }
        if (port != MANAGEMENT_PORT) {
            result.set("management.port", port);
            result.warnings.add("a listener uses port " + MANAGEMENT_PORT + ", so the management port is " + port);
        }
    }
}
