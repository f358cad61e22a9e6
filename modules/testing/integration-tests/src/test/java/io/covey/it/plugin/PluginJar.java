package io.covey.it.plugin;

import io.covey.plugin.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/** Packages a plugin that consists of one class. */
public final class PluginJar {
    private PluginJar() {}

    /** Packages {@link JournalPlugin} with a checksum that depends on the build, and returns the setting that loads it. */
    public static String installJournal(Path directory, String build) throws IOException {
        Path home = Files.createDirectory(directory.resolve(build));
        write(home.resolve("journal.jar"), JournalPlugin.class, build);
        return "plugins.journal.directory=" + home;
    }

    /** Writes the jar. Jars with different comments have different checksums. */
    public static void write(Path file, Class<? extends Plugin> plugin, String comment) throws IOException {
        String entry = plugin.getName().replace('.', '/') + ".class";
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file));
                InputStream code = plugin.getResourceAsStream("/" + entry)) {
            jar.setComment(comment);
            jar.putNextEntry(new JarEntry(entry));
            code.transferTo(jar);
            jar.putNextEntry(new JarEntry("META-INF/services/" + Plugin.class.getName()));
            jar.write(plugin.getName().getBytes(StandardCharsets.UTF_8));
        }
    }
}
