package io.covey.cli.terminal;

import io.covey.config.ConfigurationException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations, such as 15m or 30d, and dates on the command line. */
public final class TimeArgument {
    private static final DateTimeFormatter DATE = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .optionalStart()
            .appendLiteral('T')
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .appendPattern("[XXX][X]")
            .optionalEnd()
            .parseDefaulting(ChronoField.HOUR_OF_DAY, 0)
            .parseDefaulting(ChronoField.MINUTE_OF_HOUR, 0)
            .parseDefaulting(ChronoField.SECOND_OF_MINUTE, 0)
            .parseDefaulting(ChronoField.NANO_OF_SECOND, 0)
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})([smhd]?)");

    private TimeArgument() {}

    /** Returns whether {@link #instant} takes this time as an age. */
    public static boolean isAge(String time) {
        return time.strip().matches("\\d+[smhd]");
    }

    public static long seconds(String option, String time) {
        Matcher parts = TIME.matcher(time.strip().toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw new ConfigurationException(
                    option + ": '" + time + "' is not allowed; expected a time such as 90s, 15m, 12h or 30d");
        }
        long count = Long.parseLong(parts.group(1));
        return switch (parts.group(2)) {
            case "m" -> count * 60;
            case "h" -> count * 3_600;
            case "d" -> count * 86_400;
            default -> count;
        };
    }

    /** Parses a date with an optional time and offset, or a duration before now. The default zone is the local one. */
    public static Instant instant(String option, String time) {
        String text = time.strip();
        if (isAge(text)) {
            return Instant.now().minusSeconds(seconds(option, text));
        }
        try {
            return DATE.withZone(ZoneId.systemDefault())
                    .parse(text.replaceFirst(" ", "T").replace(" UTC", "Z").replace(" ", ""), Instant::from);
        } catch (DateTimeParseException invalid) {
            throw new ConfigurationException(option + ": '" + time
                    + "' is not allowed; expected a date such as '2030-01-31 12:00', or an age such as 12h");
        }
    }
}
