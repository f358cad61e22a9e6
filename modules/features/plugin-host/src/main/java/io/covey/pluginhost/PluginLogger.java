package io.covey.pluginhost;

import io.covey.redaction.RedactedException;
import io.covey.redaction.SecretMask;
import java.text.MessageFormat;
import java.util.Arrays;
import java.util.Locale;
import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Writes a plugin's log through SLF4J. It uses only the methods of version 1.7, which an embedding program may have. */
record PluginLogger(Logger log, SecretMask secrets) implements System.Logger {
    @Override
    public String getName() {
        return log.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return switch (level) {
            case ALL, TRACE -> log.isTraceEnabled();
            case DEBUG -> log.isDebugEnabled();
            case INFO -> log.isInfoEnabled();
            case WARNING -> log.isWarnEnabled();
            case ERROR -> log.isErrorEnabled();
            case OFF -> false;
        };
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
        write(level, localized(bundle, message), thrown);
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... parameters) {
        if (isLoggable(level)) {
            String pattern = localized(bundle, format);
            write(level, parameters == null || parameters.length == 0 ? pattern : formatted(pattern, parameters), null);
        }
    }

    private static String formatted(String pattern, Object[] parameters) {
        try {
            return new MessageFormat(pattern, Locale.ROOT).format(parameters);
        } catch (IllegalArgumentException invalid) { // SLF4J's {} in place of {0} must not fail the plugin's call
            return pattern + " " + Arrays.toString(parameters);
        }
    }

    private static String localized(@Nullable ResourceBundle bundle, String key) {
        return bundle != null && bundle.containsKey(key) ? bundle.getString(key) : key;
    }

    private void write(Level level, String text, @Nullable Throwable cause) {
        if (!isLoggable(level)) {
            return;
        }
        String message = secrets.maskIn(String.valueOf(text));
        Throwable thrown = RedactedException.masked(cause, secrets);
        switch (level) {
            case ALL, TRACE -> log.trace(message, thrown);
            case DEBUG -> log.debug(message, thrown);
            case INFO -> log.info(message, thrown);
            case WARNING -> log.warn(message, thrown);
            case ERROR -> log.error(message, thrown);
            case OFF -> {}
        }
    }
}
