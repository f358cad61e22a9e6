package io.covey.management.messages;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.EventCommand;
import io.covey.bucket.command.Result;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;

/**
 * The cluster-wide lock on what some clients publish to a response topic. MQTT 3 has no Correlation Data, so only one
 * request at a time may wait for that. Confined to the management event loop.
 */
final class ResponseLock {
    private static final int RETRY_MILLIS = 200;

    private final Node node;
    private final Context own;
    private final List<UUID> keys;
    private long holder;

    /**
     * Creates a lock that is not held yet.
     *
     * @param clients in the same order for all requests, so that they cannot deadlock
     * @param holder the same for the retries of a request, which wait for the same response
     */
    ResponseLock(Node node, Context own, String topic, List<String> clients, long holder) {
        this.node = node;
        this.own = own;
        this.holder = holder;
        this.keys = clients.stream()
                .map(client -> UUID.nameUUIDFromBytes((topic + '\0' + client).getBytes(UTF_8)))
                .toList();
    }

    /** Tries to acquire the lock for as long as it is wanted, and returns whether that has succeeded. */
    Future<Boolean> acquire(long millis, BooleanSupplier wanted) {
        Promise<Boolean> acquired = Promise.promise();
        acquire(0, millis, wanted, acquired);
        return acquired.future();
    }

    private void acquire(int next, long millis, BooleanSupplier wanted, Promise<Boolean> acquired) {
        if (!wanted.getAsBoolean()) {
            keys.subList(0, next).forEach(key -> send(key, 0, true));
            acquired.complete(false);
        } else if (next == keys.size()) {
            acquired.complete(true);
        } else {
            var unused = send(keys.get(next), millis, false).onSuccess(granted -> {
                if (granted) {
                    acquire(next + 1, millis, wanted, acquired);
                } else {
                    own.owner().setTimer(RETRY_MILLIS, fired -> acquire(next, millis, wanted, acquired));
                }
            });
        }
    }

    /** Releases the lock, and returns whether no other request has had it meanwhile. */
    Future<Boolean> release() {
        List<Future<Boolean>> results =
                keys.stream().map(key -> send(key, 0, false)).toList();
        return Future.all(results).map(all -> results.stream().allMatch(Future::result));
    }

    /** Releases the lock of an attempt that has published nothing, unless another attempt needs it. */
    void withdraw() {
        keys.forEach(key -> send(key, 0, true));
    }

    /** Keeps the lock for another message's response, so that a retry of this request cannot share it. */
    void keepForOtherMessage(long millis) {
        withdraw();
        holder = UUID.randomUUID().getLeastSignificantBits();
        keys.forEach(key -> send(key, millis, false));
    }

    private Future<Boolean> send(UUID key, long millis, boolean withdrawal) {
        Promise<Boolean> granted = Promise.promise();
        Command command = new EventCommand.LockResponses(key, holder, millis, withdrawal);
        node.command(
                key.toString(),
                command,
                result -> own.runOnContext(back -> granted.complete(result instanceof Result.Done)));
        return granted.future();
    }
}
