package io.covey.management.confirm;

import io.covey.api.Missing;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** Reads all pages of a listing, until the caller closes its request. Confined to the management event loop. */
public final class Scan {

    /** How often a page is read before its partitions count as missing. */
    private static final int ATTEMPTS_MAX = 3;

    private final RoutingContext context;
    private Missing missing = Missing.NONE;

    /** Reads the page after a cursor, which is empty for the first page. */
    public interface Pages<T> {
        Future<Page<T>> read(String after);
    }

    public Scan(RoutingContext context) {
        this.context = context;
    }

    /** Returns what any page has lacked so far. */
    public Missing missing() {
        return missing;
    }

    /** Records a part of the cluster that did not respond. */
    public void addMissing(Missing more) {
        missing = missing.plus(more);
    }

    /** Returns whether the caller has closed the request. */
    public boolean isCancelled() {
        return context.response().closed();
    }

    /** Passes every item to an action. */
    public <T> Future<?> forEach(Pages<T> pages, Consumer<T> action) {
        return run(pages, "", () -> false, items -> {
            items.forEach(action);
            return Future.succeededFuture();
        });
    }

    /**
     * Visits one page after the other.
     *
     * @param pauses checked after each page
     * @return the cursor at which to continue, if the scan has paused or was cancelled
     */
    public <T> Future<Optional<String>> run(
            Pages<T> pages, String after, BooleanSupplier pauses, Function<List<T>, Future<?>> visit) {
        Promise<Optional<String>> done = Promise.promise();
        step(pages, after, pauses, visit, done);
        return done.future();
    }

    /** Continues in a callback, because a chain of composed futures would grow with the number of pages. */
    private <T> void step(
            Pages<T> pages,
            String after,
            BooleanSupplier pauses,
            Function<List<T>, Future<?>> visit,
            Promise<Optional<String>> done) {
        read(pages, after, 1)
                .compose(page -> {
                    addMissing(page.missing());
                    return isCancelled()
                            ? Future.succeededFuture(Optional.of(after))
                            : visit.apply(page.items()).map(Optional.ofNullable(page.next()));
                })
                .onComplete(
                        next -> {
                            if (next.isEmpty() || isCancelled() || pauses.getAsBoolean()) {
                                done.complete(next);
                            } else {
                                step(pages, next.get(), pauses, visit, done);
                            }
                        },
                        done::fail);
    }

    private <T> Future<Page<T>> read(Pages<T> pages, String after, int attempt) {
        return Future.succeededFuture(after)
                .compose(pages::read)
                .compose(page -> page.missing().partitions() > missing.partitions() && attempt < ATTEMPTS_MAX
                        ? read(pages, after, attempt + 1)
                        : Future.succeededFuture(page));
    }
}
