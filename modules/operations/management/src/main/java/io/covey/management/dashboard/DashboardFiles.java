package io.covey.management.dashboard;

import io.vertx.core.buffer.Buffer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The dashboard's static files, cached in memory both plain and gzipped. Their URLs contain a hash of all files, so
 * browsers can cache them indefinitely.
 */
public final class DashboardFiles {
    /** The URL prefix of the files. It is followed by the hash and the file name. */
    public static final String PATH = "/ui/";

    /**
     * Covey's own files, in the resource directory {@code dashboard/}. A test compares this list with the directory.
     */
    static final List<String> OWN = List.of(
            "style/style.css",
            "style/parts.css",
            "style/icon.svg",
            "main.js",
            "access/acl.js",
            "access/authentication.js",
            "access/bans.js",
            "access/connected-clients.js",
            "access/password.js",
            "access/tokens.js",
            "access/user-import.js",
            "access/users.js",
            "clients/actions.js",
            "clients/adoption.js",
            "clients/client.js",
            "clients/client-selection.js",
            "clients/clients.js",
            "clients/command.js",
            "clients/explain.js",
            "clients/reasons.js",
            "clients/refusals.js",
            "clients/timeline.js",
            "clients/trace.js",
            "cluster/backup.js",
            "cluster/component-findings.js",
            "cluster/finding-list.js",
            "cluster/findings.js",
            "cluster/history.js",
            "cluster/listeners.js",
            "cluster/memory.js",
            "cluster/node.js",
            "cluster/overview.js",
            "cluster/plugins.js",
            "cluster/rebalance.js",
            "common/api.js",
            "common/change.js",
            "common/controls.js",
            "common/csv.js",
            "common/effect.js",
            "common/focus.js",
            "common/page.js",
            "common/parts.js",
            "common/plot.js",
            "common/removal.js",
            "common/search.js",
            "common/session.js",
            "common/tenancy.js",
            "configuration/changes.js",
            "configuration/configuration.js",
            "i18n/chinese.js",
            "i18n/chinese-settings.js",
            "i18n/english.js",
            "i18n/text.js",
            "integration/bridges.js",
            "integration/rates.js",
            "integration/rule-tester.js",
            "integration/section-form.js",
            "integration/sinks.js",
            "integration/dead-letters.js",
            "integration/sources.js",
            "clients/tenants.js",
            "integration/validations.js",
            "lib/htm.js",
            "messages/declared-groups.js",
            "messages/delayed.js",
            "messages/group.js",
            "messages/group-drops.js",
            "messages/group-rewind.js",
            "messages/messages.js",
            "messages/payload.js",
            "messages/payload-format.js",
            "messages/properties.js",
            "messages/publish.js",
            "messages/recall.js",
            "messages/receivers.js",
            "messages/retained.js",
            "messages/subscriptions.js",
            "messages/topic-payload.js",
            "messages/topic-value.js",
            "messages/topics.js",
            "messages/traffic.js");

    /** The files that scripts import from {@code lib/}: the name, mapped to the WebJar and the path inside it. */
    private static final Map<String, String> OF_LIBRARIES = Map.of(
            "preact.js", "preact:dist/preact.module.js",
            "hooks.js", "preact:hooks/dist/hooks.module.js",
            "uplot.js", "uplot:dist/uPlot.iife.min.js",
            "uplot.css", "uplot:dist/uPlot.min.css");

    private static final String DIRECTORY = "/io/covey/management/dashboard/";
    private static final Pattern IMPORTED_FOLDER = Pattern.compile("from '\\.\\.?/\\w+/");
    private static final int HASH_LETTERS = 12;

    private final Map<String, Content> files = new LinkedHashMap<>();
    private final String hash;
    private final Content page;
    private final String loaderDigest;

    /** A file with its media type. */
    record Content(String type, Buffer plain, Buffer compressed) {
        static Content of(String name, byte[] bytes) {
            return new Content(mediaType(name), Buffer.buffer(bytes), Buffer.buffer(compress(bytes)));
        }
    }

    private DashboardFiles() {
        Map<String, byte[]> all = new LinkedHashMap<>();
        OWN.forEach(path -> all.put(path.substring(path.indexOf('/') + 1), own(path)));
        OF_LIBRARIES.keySet().stream().sorted().forEach(name -> all.put(name, ofLibrary(name)));
        all.forEach((name, bytes) -> files.put(name, Content.of(name, bytes)));
        // Browsers normalize line endings before they hash an inline script.
        String loader = new String(own("loader.js"), StandardCharsets.UTF_8).replace("\r\n", "\n");
        loaderDigest = Base64.getEncoder().encodeToString(sha256().digest(loader.getBytes(StandardCharsets.UTF_8)));
        byte[] template = new String(own("index.html"), StandardCharsets.UTF_8)
                .replace("{loader}", loader)
                .getBytes(StandardCharsets.UTF_8);
        hash = hash(all.values(), template);
        page = Content.of("index.html", page(template, all).getBytes(StandardCharsets.UTF_8));
    }

    /** Loads all files, which blocks for tens of milliseconds. */
    static DashboardFiles read() {
        return new DashboardFiles();
    }

    /** Returns the HTML page that is served at {@code /}. */
    Content page() {
        return page;
    }

    @Nullable
    Content file(String name) {
        return files.get(name);
    }

    String hash() {
        return hash;
    }

    /** Returns the SHA-256 of the page's inline script in Base64, for the Content Security Policy. */
    String loaderDigest() {
        return loaderDigest;
    }

    /**
     * Fills the HTML template with links to all files, so that the browser fetches them in parallel instead of import
     * by import.
     */
    private String page(byte[] template, Map<String, byte[]> all) {
        String base = PATH.substring(1) + hash;
        String links = all.keySet().stream()
                .filter(name -> name.endsWith(".css") || name.endsWith(".js") && !name.equals("uplot.js"))
                .sorted((one, other) -> Boolean.compare(other.endsWith(".css"), one.endsWith(".css")))
                .map(name -> "    <link rel=\"" + (name.endsWith(".css") ? "stylesheet" : "modulepreload")
                        + "\" href=\"" + base + "/" + name + "\">")
                .collect(Collectors.joining("\n"));
        return new String(template, StandardCharsets.UTF_8)
                .replace("{links}", links)
                .replace("{files}", base);
    }

    /**
     * Reads a file, and removes the folders from its imports. URLs have only file names, so that during a rolling upgrade
     * a page finds its files on a node whose release has other folders.
     */
    private static byte[] own(String path) {
        String text = new String(read(DIRECTORY + path), StandardCharsets.UTF_8);
        return IMPORTED_FOLDER.matcher(text).replaceAll("from './").getBytes(StandardCharsets.UTF_8);
    }

    private static byte[] ofLibrary(String name) {
        String[] place = OF_LIBRARIES.getOrDefault(name, "").split(":");
        byte[] bytes = read("/META-INF/resources/webjars/" + place[0] + "/" + version(place[0]) + "/" + place[1]);
        // Browsers resolve imports only by path, but hooks.js imports Preact by package name.
        return name.equals("hooks.js")
                ? new String(bytes, StandardCharsets.UTF_8)
                        .replace("from\"preact\"", "from\"./preact.js\"")
                        .getBytes(StandardCharsets.UTF_8)
                : bytes;
    }

    /** Returns the version of a WebJar, which is part of its resource paths. */
    private static String version(String library) {
        String properties = new String(
                read("/META-INF/maven/org.webjars.npm/" + library + "/pom.properties"), StandardCharsets.UTF_8);
        return properties
                .lines()
                .filter(line -> line.startsWith("version="))
                .map(line -> line.substring("version=".length()).strip())
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("no version of " + library));
    }

    private static byte[] read(String resource) {
        try (InputStream file = DashboardFiles.class.getResourceAsStream(resource)) {
            if (file == null) {
                throw new IllegalStateException(resource + " is not on the classpath");
            }
            return file.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String hash(Iterable<byte[]> all, byte[] template) {
        MessageDigest digest = sha256();
        all.forEach(digest::update);
        return HexFormat.of().formatHex(digest.digest(template)).substring(0, HASH_LETTERS);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible); // every JVM supports SHA-256
        }
    }

    private static String mediaType(String name) {
        return switch (name.substring(name.lastIndexOf('.') + 1)) {
            case "html" -> "text/html; charset=utf-8";
            case "css" -> "text/css; charset=utf-8";
            case "svg" -> "image/svg+xml";
            default -> "text/javascript; charset=utf-8";
        };
    }

    private static byte[] compress(byte[] bytes) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return compressed.toByteArray();
    }
}
