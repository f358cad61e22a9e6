package io.covey.api.binding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** A field that has an effect only together with another one. A request that has it otherwise is rejected. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface OnlyWith {
    /** Returns the name of the other field, which is in the same JSON object or also a parameter. */
    String field();

    /** Returns the values of the other field with which this one applies. Empty means any value. */
    String[] values() default {};
}
