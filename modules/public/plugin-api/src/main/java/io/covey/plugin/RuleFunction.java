package io.covey.plugin;

import org.jspecify.annotations.Nullable;

/**
 * A function for SQL rules and conditions.
 *
 * <p><strong>It runs on the event loops, so it must be thread-safe and fast, and must not block.</strong> A call that
 * exceeds {@code plugins.NAME.slow-function} is logged and counted, and one that runs for a second is interrupted and
 * fails. After two timeouts within 30 s, all calls fail immediately for 10 s. A function may be called more than
 * once for a message, and {@code covey rule test} calls it without {@link Plugin#start}, so initialize what it needs in
 * {@link Plugin#configure}.
 */
@FunctionalInterface
public interface RuleFunction {
    /**
     * Computes the function's value.
     *
     * @return null for a missing value, a {@code String}, {@code byte[]}, {@code Boolean} or finite {@code Number}, or a
     *     {@code List} or a {@code Map} with string keys of such values
     * @throws Exception to fail the rule on this message, which a sink then keeps as a dead letter
     */
    @Nullable
    Object apply(Arguments arguments) throws Exception;
}
