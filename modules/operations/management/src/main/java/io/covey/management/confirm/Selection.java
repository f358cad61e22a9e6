package io.covey.management.confirm;

import io.vertx.core.Future;
import java.util.List;

/** The items that a destructive request selects. A page has only those that {@link Removal#asOfMillis} covers. */
public interface Selection<T> extends Scan.Pages<T> {

    /** Adds what the removal of an item would remove. */
    void count(T item, Counts counts);

    /** Removes the items of one page, and adds what is gone. */
    Future<?> remove(List<T> items, Counts removed);

    /** Returns whether more than the preview has counted can be selected, so that a confirmation must count again. */
    boolean mayGrow();

    /** Returns whether the removal depends on the recount of the same request. */
    default boolean needsOwnRecount() {
        return false;
    }

    /** Returns whether the request ends after the current page, and leaves the rest to another one. */
    boolean pauses();
}
