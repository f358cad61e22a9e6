package io.covey.rules;

/** An array or object of a {@link Row}, as compact JSON. */
public record JsonText(String json) {
    @Override
    public String toString() {
        return json;
    }
}
