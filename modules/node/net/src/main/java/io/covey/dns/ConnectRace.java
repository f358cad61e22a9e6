package io.covey.dns;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Connects to the first address of a host that responds, as in Happy Eyeballs (RFC 8305): the next attempt starts when
 * one fails or takes long, and the earlier ones continue. Confined to one event loop.
 */
public final class ConnectRace<T> {
    private final Context context;
    private final HostAddresses host;
    private final long delayMillis;
    private final Function<InetAddress, Future<T>> connect;
    private final Consumer<T> close;
    private final Promise<T> result = Promise.promise();
    private List<InetAddress> addresses = List.of();
    private @Nullable Throwable firstFailure;
    private int started;
    private int failed;
    private long timer = -1;

    private ConnectRace(
            Context context,
            HostAddresses host,
            long delayMillis,
            Function<InetAddress, Future<T>> connect,
            Consumer<T> close) {
        this.context = context;
        this.host = host;
        this.delayMillis = delayMillis;
        this.connect = connect;
        this.close = close;
    }

    /**
     * Starts connecting. Call it on the context, on which the result completes too.
     *
     * @param delayMillis how long an attempt may take before the next one starts
     * @param close closes a connection that has lost the race
     * @return the connection, or the failure of the lookup or of the first address
     */
    public static <T> Future<T> run(
            Context context,
            HostAddresses host,
            long delayMillis,
            Function<InetAddress, Future<T>> connect,
            Consumer<T> close) {
        ConnectRace<T> race = new ConnectRace<>(context, host, delayMillis, connect, close);
        CompletableFuture<List<InetAddress>> resolved = host.resolve();
        if (resolved.isDone() && !resolved.isCompletedExceptionally()) {
            race.begin(resolved.join());
        } else {
            Future.fromCompletionStage(resolved, context).onComplete(race::begin, race.result::fail);
        }
        return race.result.future();
    }

    private void begin(List<InetAddress> all) {
        addresses = all;
        startNext();
    }

    private void startNext() {
        cancelTimer();
        if (started == addresses.size() || result.future().isComplete()) {
            return;
        }
        InetAddress address = addresses.get(started++);
        if (started < addresses.size()) {
            timer = context.owner().setTimer(Math.max(1, delayMillis), due -> startNext());
        }
        Future.succeededFuture(address)
                .compose(connect)
                .onComplete(connection -> connected(address, connection), failure -> failed(address, failure));
    }

    private void cancelTimer() {
        if (timer >= 0) {
            context.owner().cancelTimer(timer);
            timer = -1;
        }
    }

    private void connected(InetAddress address, T connection) {
        if (result.future().isComplete()) {
            close.accept(connection);
        } else {
            cancelTimer();
            host.succeeded(address);
            result.complete(connection);
        }
    }

    private void failed(InetAddress address, Throwable failure) {
        if (result.future().isComplete()) {
            return;
        }
        host.failed(address);
        // A server that responds with an error, such as a bad certificate, says more than an address that is down.
        if (firstFailure == null || failure instanceof SSLException) {
            firstFailure = failure;
        }
        if (++failed == addresses.size()) {
            result.fail(firstFailure);
        } else {
            startNext();
        }
    }
}
