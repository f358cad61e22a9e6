package io.covey.rules.expression;

import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Locale;
import java.util.function.Function;

/** Date and time functions. The current time is the input's timestamp, so it has a resolution of one millisecond. */
final class TimeFunctions {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private enum Unit {
        SECOND(1, ""),
        MILLISECOND(1_000, ".%3N"),
        MICROSECOND(1_000_000, ".%6N"),
        NANOSECOND(NANOS_PER_SECOND, ".%N");

        private final long perSecond;
        private final String rfc3339;

        Unit(long perSecond, String fraction) {
            this.perSecond = perSecond;
            this.rfc3339 = "%Y-%m-%dT%H:%M:%S" + fraction + "%:z";
        }

        Instant instant(long time) {
            return Instant.ofEpochSecond(
                    Math.floorDiv(time, perSecond), Math.floorMod(time, perSecond) * (NANOS_PER_SECOND / perSecond));
        }

        long since1970(Instant instant) {
            long whole = Math.multiplyExact(instant.getEpochSecond(), perSecond);
            return Math.addExact(whole, instant.getNano() / (NANOS_PER_SECOND / perSecond));
        }
    }

    private TimeFunctions() {}

    static void addTo(FunctionTable table) {
        add(table, "now_timestamp", 0, 1, a -> unit(a, 0).since1970(now(a)));
        add(table, "now_rfc3339", 0, 1, a -> rfc3339(now(a), unit(a, 0), a));
        add(table, "unix_ts_to_rfc3339", 1, 2, a -> rfc3339(unit(a, 1).instant(a.integer(0)), unit(a, 1), a));
        add(table, "rfc3339_to_unix_ts", 1, 2, TimeFunctions::parseRfc3339);
        add(table, "format_date", 3, 4, TimeFunctions::format);
        add(table, "date_to_unix_ts", 3, 4, TimeFunctions::parse);
        add(table, "timezone_to_offset_seconds", 1, 1, TimeFunctions::offsetSeconds);
        add(table, "timezone_to_second", 1, 1, TimeFunctions::offsetSeconds);
    }

    private static void add(FunctionTable table, String name, int min, int max, Function<Arguments, Object> body) {
        table.add(name, min, max, a -> {
            a.budget().charge(32);
            try {
                return body.apply(a);
            } catch (DateTimeException | ArithmeticException e) {
                throw RuleException.invalid("the date, time or offset is out of range");
            }
        });
    }

    private static Instant now(Arguments a) {
        return Instant.ofEpochMilli(a.scope().input().timestampMillis());
    }

    private static Unit unit(Arguments a, int index) {
        return Unit.valueOf(a.option(index, "second", "millisecond", "microsecond", "nanosecond")
                .toUpperCase(Locale.ROOT));
    }

    private static String rfc3339(Instant instant, Unit unit, Arguments a) {
        return DatePattern.format(
                unit.rfc3339, instant.atZone(a.scope().localZone).toOffsetDateTime());
    }

    private static long parseRfc3339(Arguments a) {
        Unit unit = unit(a, 1);
        try {
            return unit.since1970(
                    OffsetDateTime.parse(a.characters(0).replace(' ', 'T')).toInstant());
        } catch (DateTimeException e) {
            throw Values.expected("an RFC 3339 time such as '2024-03-01T12:00:00Z'", a.get(0));
        }
    }

    private static String format(Arguments a) {
        Instant instant = a.count() == 3 ? now(a) : unit(a, 0).instant(a.integer(3));
        if (a.count() == 3 && unit(a, 0) == Unit.SECOND) {
            instant = Instant.ofEpochSecond(instant.getEpochSecond());
        }
        return DatePattern.format(a.characters(2), instant.atOffset(offset(a, 1, instant)));
    }

    /** Parses a time. An offset in the text takes precedence over the argument, and the default is UTC. */
    private static long parse(Arguments a) {
        DatePattern.Parsed parsed = DatePattern.parse(a.characters(a.count() - 2), a.characters(a.count() - 1));
        ZoneOffset offset = parsed.offset();
        if (offset == null && a.count() == 4) {
            offset = isLocal(a, 1)
                    ? a.scope().localZone.getRules().getOffset(parsed.time())
                    : offset(a, 1, Instant.EPOCH);
        }
        return unit(a, 0).since1970(parsed.time().toInstant(offset == null ? ZoneOffset.UTC : offset));
    }

    private static long offsetSeconds(Arguments a) {
        return offset(a, 0, now(a)).getTotalSeconds();
    }

    private static boolean isLocal(Arguments a, int index) {
        return Values.isString(a.get(index)) && a.text(index).equals("local");
    }

    private static ZoneOffset offset(Arguments a, int index, Instant at) {
        if (a.get(index) instanceof Long seconds) {
            return ZoneOffset.ofTotalSeconds(Math.toIntExact(seconds));
        }
        if (isLocal(a, index)) {
            return a.scope().localZone.getRules().getOffset(at);
        }
        try {
            return ZoneOffset.of(a.text(index).replace('z', 'Z'));
        } catch (DateTimeException e) {
            throw Values.expected("an offset such as 'Z', '+02:00', 7200 or 'local'", a.get(index));
        }
    }
}
