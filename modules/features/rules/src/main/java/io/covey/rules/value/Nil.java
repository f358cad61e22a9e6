package io.covey.rules.value;

/** The two values without content. EMQX's dialect distinguishes them, and both are written as JSON {@code null}. */
public enum Nil {
    /** A column or field that does not exist; EMQX calls it {@code undefined}. */
    MISSING,
    /** A JSON {@code null}. */
    NULL
}
