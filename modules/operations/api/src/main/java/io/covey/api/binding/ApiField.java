package io.covey.api.binding;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.lang.annotation.Annotation;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A JSON field or a URL parameter, as a record component declares it. */
public record ApiField(String name, RecordComponent component, boolean isNullable) {
    private static final ClassValue<List<ApiField>> BY_RECORD = new ClassValue<>() {
        @Override
        protected List<ApiField> computeValue(Class<?> type) {
            return Arrays.stream(type.getRecordComponents())
                    .flatMap(ApiField::flatten)
                    .toList();
        }
    };

    /** Returns the fields of a record, including those of its unwrapped components. Other types have none. */
    public static List<ApiField> allOf(Type type) {
        return rawType(type).isRecord() ? BY_RECORD.get(rawType(type)) : List.of();
    }

    private static Stream<ApiField> flatten(RecordComponent component) {
        return component.getAccessor().isAnnotationPresent(JsonUnwrapped.class)
                ? allOf(component.getType()).stream()
                : Stream.of(of(component));
    }

    /** Describes one component. */
    public static ApiField of(RecordComponent component) {
        JsonProperty renamed = component.getAccessor().getAnnotation(JsonProperty.class);
        return new ApiField(
                renamed == null ? component.getName() : renamed.value(),
                component,
                component.getAnnotatedType().isAnnotationPresent(Nullable.class));
    }

    /** Returns a type without its type arguments. */
    public static Class<?> rawType(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    /** Returns the type of a list's elements or of a map's values. */
    public static Type elementType(Type container) {
        Type[] arguments = ((ParameterizedType) container).getActualTypeArguments();
        return arguments[arguments.length - 1];
    }

    public Type type() {
        return component.getGenericType();
    }

    public <A extends Annotation> Optional<A> annotation(Class<A> type) {
        return Optional.ofNullable(component.getAnnotation(type));
    }

    public boolean has(Class<? extends Annotation> type) {
        return component.isAnnotationPresent(type);
    }

    /** Returns whether a request must have this field. */
    public boolean isRequired() {
        return !isNullable && !has(Default.class);
    }

    /** Returns the JSON value that the field has if it is absent. */
    public @Nullable Object defaultValue() {
        Default declared = component.getAnnotation(Default.class);
        if (declared == null) {
            return null;
        }
        return component.getType() == String.class ? declared.value() : Json.decodeValue(declared.value());
    }

    /** Returns whether this field has an effect, given the values of the fields beside it. */
    public boolean appliesIn(JsonObject siblings) {
        OnlyWith condition = component.getAnnotation(OnlyWith.class);
        if (condition == null) {
            return true;
        }
        Object other = siblings.getValue(condition.field());
        return other != null
                && (condition.values().length == 0
                        || List.of(condition.values()).contains(other.toString()));
    }

    /** Describes when this field has an effect, as in {@code action=move}. Empty if it always has. */
    public Optional<String> condition() {
        return annotation(OnlyWith.class)
                .map(only ->
                        only.field() + (only.values().length == 0 ? "" : "=" + String.join(" or ", only.values())));
    }
}
