package io.covey.reload;

import java.util.List;

/** A validated change of a running component. The caller either applies or discards it, once. */
@FunctionalInterface
public interface PreparedChange {
    PreparedChange NONE = () -> {};

    /** Makes the change effective. */
    void apply();

    /** Releases what was opened for the change. */
    default void discard() {}

    /** Returns a change that is discarded by the second action. */
    static PreparedChange of(Runnable apply, Runnable discard) {
        return new PreparedChange() {
            @Override
            public void apply() {
                apply.run();
            }

            @Override
            public void discard() {
                discard.run();
            }
        };
    }

    /** Returns a change that applies or discards the given ones in order. */
    static PreparedChange all(List<PreparedChange> changes) {
        return of(() -> changes.forEach(PreparedChange::apply), () -> changes.forEach(PreparedChange::discard));
    }
}
