package io.covey.api.binding;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a response field that contains or may quote the content of a message. For the roles monitor and support, a string is
 * replaced, and any other field is omitted.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.METHOD})
public @interface PayloadData {
    /** Replaces an error text, which must still show that there is an error. */
    String HIDDEN = "[hidden from your role]";

    /** Returns what replaces a string that is not empty. */
    String value() default "";
}
