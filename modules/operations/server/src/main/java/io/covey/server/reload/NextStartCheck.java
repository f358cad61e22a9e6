package io.covey.server.reload;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.WatchedFile.FileStamp;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether the node could start again with its files as they are now. A running node keeps the previous version
 * of a file that has become invalid, so the error would otherwise first show in the middle of a rolling restart.
 */
public final class NextStartCheck {
    /** The interval at which to call {@link #poll}. */
    public static final long POLL_MILLIS = 30_000;

    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NextStartCheck");

    /** The keys that name a file to read. The log and the options of plugins may name one that is written. */
    private static final Pattern INPUT_FILE = Pattern.compile("(?!log\\.|[^.]+\\.[^.]+\\.options\\.).*[.-]file");

    private final Supplier<Configuration> source;
    private final Consumer<Configuration> validate;
    private List<Object> validInputs;
    private volatile String error = "";

    /**
     * @param source loads the configuration again, without runtime overrides
     * @param validate throws a {@link ConfigurationException} for a configuration with which a start fails
     */
    public NextStartCheck(Supplier<Configuration> source, Consumer<Configuration> validate, Configuration started) {
        this.source = source;
        this.validate = validate;
        this.validInputs = inputsOf(started);
    }

    /** Returns the error with which the next start would fail, or the empty string. Does not block. */
    public String error() {
        return error;
    }

    /** Repeats the check. Blocks on disk I/O. Large files, such as passwords, are read only after a change. */
    public synchronized void poll() {
        try {
            Configuration now = source.get();
            List<Object> inputs = inputsOf(now);
            if (!inputs.equals(validInputs)) {
                validate.accept(now);
                validInputs = inputs;
            }
            if (!error.isEmpty()) {
                LOG.info("the configuration and its files are valid again");
            }
            error = "";
        } catch (ConfigurationException | InvalidPathException invalid) {
            String message = Objects.requireNonNullElse(invalid.getMessage(), invalid.toString());
            if (!message.equals(error)) {
                LOG.warn("this node would not start again: {}; correct it before you stop any node", message);
            }
            error = message;
        }
    }

    private static List<Object> inputsOf(Configuration configuration) {
        List<Object> inputs = new ArrayList<>();
        for (String key : configuration.keys()) {
            String text = configuration.text(key);
            inputs.add(key);
            inputs.add(text);
            if (!text.isEmpty() && INPUT_FILE.matcher(key).matches()) {
                inputs.add(FileStamp.of(Path.of(text)));
            }
        }
        return inputs;
    }
}
