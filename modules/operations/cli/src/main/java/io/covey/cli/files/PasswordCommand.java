package io.covey.cli.files;

import io.covey.auth.password.PasswordFile;
import io.covey.auth.password.PasswordFileException;
import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code covey passwd}: adds, changes or deletes one user in a password file. Running nodes notice the change within seconds. */
@Command(name = "passwd", description = "Adds, changes or deletes a user in a password file.")
public final class PasswordCommand implements Runnable {
    private static final int LINE_BYTES_MAX = 1 << 16;

    /** The Unicode replacement character, which Java substitutes for bytes that it cannot decode. */
    private static final char REPLACEMENT_CHARACTER = '\uFFFD';

    @Parameters(index = "0", paramLabel = "FILE", description = "the password file; created if it does not exist")
    Path file = Path.of("");

    @Parameters(index = "1", paramLabel = "USER", description = "the user's name")
    String user = "";

    @Option(names = "--delete", description = "delete the user")
    boolean delete;

    @Option(names = "--scram", description = "store a hash that also supports SCRAM-SHA-256 authentication (MQTT 5)")
    boolean scram;

    @Option(names = "--password-stdin", description = "read the password from the first line of standard input")
    boolean fromStandardInput;

    @Override
    public void run() {
        try {
            PasswordFile before = Files.exists(file) || delete ? PasswordFile.read(file) : PasswordFile.empty();
            if (delete && !before.has(user)) {
                throw new ConfigurationException(file + " has no user '" + user + "'");
            }
            byte[] password =
                    delete ? new byte[0] : password(fromStandardInput); // prompt only after the file has been validated
            PasswordFile.change(file, users -> {
                if (delete) {
                    return users.without(user);
                }
                return scram ? users.withScram(user, password) : users.with(user, password);
            });
        } catch (PasswordFileException error) {
            throw new ConfigurationException(String.valueOf(error.getMessage()));
        }
    }

    /** Reads a password from standard input, or prompts for it. */
    public static byte[] password(boolean fromStandardInput) {
        String password = fromStandardInput ? firstLine() : typed();
        if (password.indexOf(REPLACEMENT_CHARACTER) >= 0) {
            throw new ConfigurationException(
                    "the password contains characters that cannot be decoded, because the terminal does not"
                            + " use UTF-8; nothing was changed");
        }
        return password.getBytes(StandardCharsets.UTF_8);
    }

    /** Returns the first line of standard input. Accepts a byte-order mark and CRLF. */
    private static String firstLine() {
        Path name = Path.of("standard input");
        try {
            List<String> lines = TextFile.lines(name, new ByteArrayInputStream(firstLineOf(System.in)), LINE_BYTES_MAX);
            return lines.isEmpty() ? "" : lines.get(0);
        } catch (IOException e) {
            throw new ConfigurationException("cannot read the password from standard input: " + TextFile.reason(e));
        }
    }

    /** Reads only the first line, since the input may be a terminal that stays open. */
    private static byte[] firstLineOf(InputStream in) throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        int next = in.read();
        while (next >= 0 && next != '\n' && line.size() <= LINE_BYTES_MAX) {
            line.write(next);
            next = in.read();
        }
        return line.toByteArray();
    }

    /** Prompts for the password twice, without echo. */
    @SuppressWarnings("SystemConsoleNull") // on JDK 22 and later, null without a terminal if jdk.console is java.base
    private static String typed() {
        Console console = System.console();
        if (console == null) {
            throw new ConfigurationException("cannot prompt for the password without a terminal; use --password-stdin");
        }
        char[] first = console.readPassword("password: ");
        char[] second = console.readPassword("again: ");
        if (first == null || second == null || !Arrays.equals(first, second)) {
            throw new ConfigurationException("the two passwords differ; nothing was changed");
        }
        return new String(first);
    }
}
