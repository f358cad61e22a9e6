package io.covey.management.confirm;

import io.covey.api.Missing;
import io.covey.broker.query.QueryCallback;
import io.covey.broker.query.QueryPage;
import io.covey.management.http.ApiException;
import io.covey.management.query.RunningBroker;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A part of what a request selects.
 *
 * @param next the cursor of the next page, or null after the last one
 */
public record Page<T>(List<T> items, @Nullable String next, Missing missing) {

    /** The number of items that are read, and removed, at a time. */
    public static final int ITEMS_MAX = 1_000;

    /** Converts the result of a query with a cursor. */
    public static <T> Page<T> of(QueryPage<T> found) {
        return new Page<>(found.first(), found.next(), Missing.ofPartitions(found.missing()));
    }

    /** Runs a query of the broker. Call it on the management event loop, where the future completes. */
    public static <T> Future<Page<T>> read(Consumer<QueryCallback<T>> query) {
        Context own = Objects.requireNonNull(Vertx.currentContext());
        Promise<Page<T>> page = Promise.promise();
        query.accept(new QueryCallback<>() {
            @Override
            public void found(QueryPage<T> result) {
                own.runOnContext(back -> page.complete(of(result)));
            }

            @Override
            public void unavailable(String reason) {
                own.runOnContext(back -> page.fail(new ApiException(RunningBroker.UNAVAILABLE, reason)));
            }
        });
        return page.future();
    }

    /** Returns a copy with only the wanted items. */
    public Page<T> filter(Predicate<T> wanted) {
        return new Page<>(items.stream().filter(wanted).toList(), next, missing);
    }
}
