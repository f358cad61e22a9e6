package io.covey.rules.expression;

import io.covey.payload.CborFormat;
import io.covey.payload.NamedSchema;
import io.covey.payload.PayloadException;
import io.covey.payload.PayloadFormat;
import io.covey.payload.ProtobufFormat;
import io.covey.payload.SparkplugFormat;
import io.covey.payload.TextFormat;
import io.covey.rules.value.RuleException;
import io.covey.rules.value.Values;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The functions that decode Protobuf, Sparkplug B, CBOR and text in other character sets. */
final class PayloadFunctions {
    /** The libraries' exceptions have stack traces. */
    private static final int MALFORMED_STEPS = 1000;

    private PayloadFunctions() {}

    static void addTo(FunctionTable table) {
        List<NamedSchema> schemas = table.schemas();
        Function<Arguments, PayloadFormat> named = a -> find(schemas, a.text(0), a.count() > 2 ? a.text(2) : null);
        add(table, "schema_decode", 2, 3, a -> decode(named.apply(a), 1, a));
        add(table, "schema_decode_json", 2, 3, a -> decode(asJson(named.apply(a)), 1, a));
        add(table, "schema_check", 2, 3, a -> isValid(named.apply(a), a));
        add(table, "spb_decode", 1, 1, PayloadFunctions::decodeSparkplug);
        add(table, "sparkplug_decode", 1, 1, PayloadFunctions::decodeSparkplug);
        add(table, "cbor_decode", 1, 1, a -> decode(new CborFormat(), 0, a));
        add(table, "charset_decode", 2, 2, a -> decode(TextFormat.named(a.text(1)), 0, a));
        table.checkLiterals("schema_decode", literals -> checkNames(schemas, literals));
        table.checkLiterals(
                "schema_decode_json", literals -> checkNames(schemas, literals).ifPresent(PayloadFunctions::asJson));
        table.checkLiterals("schema_check", literals -> checkNames(schemas, literals));
        table.checkLiterals("charset_decode", literals -> literals.get(1).ifPresent(TextFormat::named));
    }

    private static void add(FunctionTable table, String name, int min, int max, Function<Arguments, Object> body) {
        table.add(name, min, max, a -> {
            try {
                return body.apply(a);
            } catch (PayloadException e) {
                throw RuleException.invalid(String.valueOf(e.getMessage()));
            }
        });
    }

    /** Returns the format that a call names, unless that depends on the message. */
    private static Optional<PayloadFormat> checkNames(List<NamedSchema> schemas, List<Optional<String>> literals) {
        if (literals.get(0).isPresent()
                && (literals.size() == 2 || literals.get(2).isPresent())) {
            return Optional.of(find(
                    schemas,
                    literals.get(0).orElseThrow(),
                    literals.size() == 2 ? null : literals.get(2).orElseThrow()));
        }
        return Optional.empty();
    }

    private static PayloadFormat asJson(PayloadFormat format) {
        if (format instanceof ProtobufFormat protobuf) {
            return protobuf.asJson();
        }
        throw new PayloadException("only a Protobuf schema has a JSON mapping; use schema_decode");
    }

    private static PayloadFormat find(List<NamedSchema> schemas, String name, @Nullable String messageType) {
        for (NamedSchema schema : schemas) {
            if (schema.name().equals(name)) {
                PayloadFormat format =
                        messageType == null ? schema.format() : schema.format().ofType(messageType);
                if (format instanceof ProtobufFormat protobuf) {
                    protobuf.requireType();
                }
                return format;
            }
        }
        throw new PayloadException("unknown schema '" + Values.excerpt(name) + "'; define it in the section schemas");
    }

    private static Object decodeSparkplug(Arguments a) {
        return decode(new SparkplugFormat(a.scope().input().sparkplugMetrics()), 0, a);
    }

    private static Object decode(PayloadFormat format, int argument, Arguments a) {
        return FunctionCall.ofDecoded(format.decode(a.bytes(argument), a.budget()), a);
    }

    private static boolean isValid(PayloadFormat format, Arguments a) {
        try {
            format.decode(a.bytes(1), a.budget());
            return true;
        } catch (PayloadException malformed) {
            a.budget().charge(MALFORMED_STEPS);
            return false;
        }
    }
}
