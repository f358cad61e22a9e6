package io.covey.pluginhost;

import io.covey.config.Configuration;
import io.covey.config.Key;
import io.covey.config.PluginKeys;
import io.covey.config.TextFile;
import io.covey.plugin.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HexFormat;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The code of one plugin.
 *
 * @param loader sees the JDK, the plugin API, the logging APIs, the directory's jars by name, and then the directory itself
 * @param checksum of the jars, to detect nodes with different builds of one version
 */
record PluginDirectory(Path path, URLClassLoader loader, String checksum) {
    private static final Logger LOG = LoggerFactory.getLogger(PluginDirectory.class);

    /** Opens the directory that a key names, or throws a {@link ConfigurationException}. */
    static PluginDirectory open(Configuration configuration, String plugin) {
        Key<String> key = PluginKeys.DIRECTORY.named(plugin);
        String name = configuration.get(key);
        Path directory = Path.of(name);
        if (name.isEmpty() || !Files.isDirectory(directory)) {
            throw configuration.notAllowed(key, name, "an existing directory with the plugin's jars");
        }
        // DriverManager searches for drivers once, with the loader of its first caller, which must not be a plugin.
        DriverManager.getDrivers();
        Path current = directory;
        try {
            List<URL> urls = new ArrayList<>();
            CRC32 checksum = new CRC32();
            for (Path jar : jarsIn(directory)) {
                current = jar;
                new JarFile(jar.toFile()).close(); // a class loader would skip a damaged jar silently
                add(jar, checksum);
                urls.add(jar.toUri().toURL());
            }
            urls.add(directory.toUri().toURL());
            return new PluginDirectory(
                    directory,
                    new URLClassLoader("plugin-" + plugin, urls.toArray(URL[]::new), new ApiLoader()),
                    HexFormat.of().toHexDigits((int) checksum.getValue()));
        } catch (IOException unreadable) {
            throw configuration.notAllowed(
                    key, name, "readable jars, but " + current + " cannot be read: " + TextFile.reason(unreadable));
        }
    }

    private static List<Path> jarsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    private static void add(Path jar, CRC32 checksum) throws IOException {
        try (InputStream in = new CheckedInputStream(Files.newInputStream(jar), checksum)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Returns whether the jars are no longer those that were loaded. Blocks on disk I/O. */
    boolean hasChanged() {
        CRC32 now = new CRC32();
        try {
            for (Path jar : jarsIn(path)) {
                add(jar, now);
            }
            return !HexFormat.of().toHexDigits((int) now.getValue()).equals(checksum);
        } catch (IOException unreadable) {
            return true; // they were readable when they were loaded
        }
    }

    /** Creates the plugin, which runs its code. */
    Plugin instantiate(Configuration configuration, String plugin) {
        List<ServiceLoader.Provider<Plugin>> found =
                ServiceLoader.load(Plugin.class, loader).stream().toList();
        if (found.size() != 1) {
            Key<String> key = PluginKeys.DIRECTORY.named(plugin);
            throw configuration.notAllowed(
                    key,
                    configuration.get(key),
                    "jars that name exactly one class in META-INF/services/" + Plugin.class.getName() + "; found "
                            + (found.isEmpty()
                                    ? "none"
                                    : found.stream()
                                            .map(each -> each.type().getName())
                                            .collect(Collectors.joining(", "))));
        }
        rejectSeveralVersions(found.get(0).type(), configuration, PluginKeys.DIRECTORY.named(plugin));
        registerJdbcDrivers(plugin);
        return found.get(0).get();
    }

    /** Each driver registers itself when its class is initialized. The plugin may not need a broken one. */
    private void registerJdbcDrivers(String plugin) {
        try {
            ServiceLoader.load(Driver.class, loader)
                    .forEach(driver -> LOG.debug(
                            "loaded a JDBC driver; plugin={} class={}",
                            plugin,
                            driver.getClass().getName()));
        } catch (ServiceConfigurationError | LinkageError broken) {
            LOG.warn("cannot load a JDBC driver; plugin={} reason={}", plugin, broken.toString());
        }
    }

    /** The jar whose name sorts first would win, which is usually the older one. */
    private void rejectSeveralVersions(Class<?> type, Configuration configuration, Key<String> key) {
        List<String> jars = loader.resources(type.getName().replace('.', '/') + ".class")
                .filter(url -> url.getProtocol().equals("jar"))
                .map(url -> url.getPath().replaceFirst("!/.*", "").replaceFirst(".*/", ""))
                .toList();
        if (jars.size() > 1) {
            throw configuration.notAllowed(
                    key,
                    configuration.get(key),
                    "one version of the plugin, but " + type.getName() + " is in " + String.join(" and ", jars));
        }
    }

    /**
     * Hides the broker's class path, except the plugin API and the logging APIs. The system loader is its nominal parent, because {@link ServiceLoader}
     * finds some providers of the JDK, such as the random generators, only by following the parents to it.
     */
    private static final class ApiLoader extends ClassLoader {
        private static final String API = Plugin.class.getPackageName();

        /**
         * The APIs of SLF4J and Log4j 2. They take precedence over a plugin's own, so that its libraries write to the
         * node's log whichever binding it bundles. Commons Logging delegates to them or to {@code java.util.logging}.
         */
        private static final Pattern LOGGING = Pattern.compile("org\\.slf4j(\\.(event|helpers|spi))?\\.[^.]+"
                + "|org\\.apache\\.logging\\.log4j(\\.(internal|message|simple|spi|status|util)(\\..+)?)?\\.[^.]+");

        ApiLoader() {
            super("plugin-api", getSystemClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean isApi = name.startsWith(API) && name.lastIndexOf('.') == API.length();
            return (isApi || LOGGING.matcher(name).matches() ? Plugin.class.getClassLoader() : getPlatformClassLoader())
                    .loadClass(name);
        }

        @Override
        public @Nullable URL getResource(String name) {
            return getPlatformClassLoader().getResource(name);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return getPlatformClassLoader().getResources(name);
        }
    }
}
