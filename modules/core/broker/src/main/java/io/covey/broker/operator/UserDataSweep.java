package io.covey.broker.operator;

import io.covey.broker.lane.Lanes;
import io.covey.broker.query.BucketQueries;
import io.covey.broker.query.PagedQuery;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.bucket.command.AccessCommand;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.command.UserDataQuery;
import io.covey.bucket.model.DelayedKey;
import io.covey.bucket.model.GroupClaim;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Counts or deletes one kind of the data of some users, in all buckets, slice by slice. Only the owners search, and each
 * deletion is a command of its own. Unlike an operator's query, it runs for as long as it advances. Thread-safe.
 */
public final class UserDataSweep {
    /** Longer than a failover, after which the lanes continue by themselves. */
    private static final long STALL_MICROS = 20_000_000;

    private static final int SLICE_ITEMS_MAX = 256;
    private static final int EXAMPLES_MAX = 20;

    private final EventLoop loop;
    private final BucketQueries queries;
    private final Lanes lanes;
    private final DueMessageAuthorizer authorizer;

    /**
     * The result of one pass.
     *
     * @param items the persistent sessions, queues or messages that were found or deleted
     * @param messages the messages in these
     * @param left the items that a deletion could not remove yet
     * @param examples the ids of some of the items
     * @param missing the partitions that did not respond
     */
    public record Totals(long items, long messages, long left, List<String> examples, List<Integer> missing) {}

    public UserDataSweep(EventLoop loop, BucketQueries queries, Lanes lanes, DueMessageAuthorizer authorizer) {
        this.loop = loop;
        this.queries = queries;
        this.lanes = lanes;
        this.authorizer = authorizer;
    }

    /** Starts one pass. {@code done} runs on the shard's event loop, unless the incarnation ends first. */
    public void run(UserDataQuery query, boolean deletes, Consumer<Totals> done) {
        loop.submit(() -> new Pass(query, deletes, done).start());
    }

    private final class Pass {
        private final UserDataQuery query;
        private final boolean deletes;
        private final Consumer<Totals> done;
        private final PagedQuery.Reader<UserDataQuery.Item> pages;
        private final NavigableSet<Integer> pending = new TreeSet<>();
        private final List<String> examples = new ArrayList<>();
        private long items;
        private long messages;
        private long left;
        private boolean advanced;
        private boolean reported;

        Pass(UserDataQuery query, boolean deletes, Consumer<Totals> done) {
            this.query = query;
            this.deletes = deletes;
            this.done = done;
            this.pages = queries.unlessFull(queries.pages(query, SLICE_ITEMS_MAX));
        }

        void start() {
            int[] partitions = queries.allPartitions();
            Arrays.stream(partitions).forEach(pending::add);
            reportIfStalled();
            Arrays.stream(partitions).forEach(partition -> read(partition, ""));
        }

        private void reportIfStalled() {
            advanced = false;
            loop.schedule(STALL_MICROS, () -> {
                if (advanced && !reported) {
                    reportIfStalled();
                } else {
                    report();
                }
            });
        }

        private void read(int partition, String after) {
            pages.read(partition, after, slice -> {
                if (reported) {
                    return; // the user may exist again by now
                }
                List<UserDataQuery.Item> own =
                        slice.items().stream().filter(this::isVerified).toList();
                int[] open = {own.size() + 1};
                Runnable next = () -> {
                    if (--open[0] == 0) {
                        proceed(partition, slice);
                    }
                };
                own.forEach(item -> visit(partition, item, next));
                next.run();
            });
        }

        /** An anonymous client can claim any name on a node without authentication. */
        private boolean isVerified(UserDataQuery.Item item) {
            return item.subject().isEmpty()
                    || !authorizer.userOf(item.subject()).isEmpty();
        }

        private void visit(int partition, UserDataQuery.Item item, Runnable next) {
            if (!deletes || item.inUse()) {
                record(item, !deletes);
                next.run();
                return;
            }
            lanes.lane(partition).submit(deletion(item.id()), true, result -> {
                record(
                        item,
                        switch (result) {
                            case Result.DelayedCancelled cancelled -> cancelled.messages() > 0;
                            case Result.SessionsDeleted deleted -> deleted.sessions() > 0;
                            default -> result instanceof Result.Done && isName();
                        });
                next.run();
            });
        }

        private Command deletion(String id) {
            return switch (query.kind()) {
                case DELAYED -> new DelayedCommand.Cancel(DelayedKey.ofCursor(id));
                case CLIENT_IDS -> new Command.BindSession(id, Command.OpenSession.ANONYMOUS);
                // Other members may remain, and its messages must pass neither to a namesake nor to the next reader.
                case GROUPS -> new AccessCommand.BindGroup(id, GroupClaim.OPERATOR.getFirst(), true);
                case SESSIONS, DUE, DEAD_LETTERS ->
                    new MaintenanceCommand.DeleteUnchanged(id, 0, Long.MAX_VALUE, Long.MAX_VALUE);
            };
        }

        private boolean isName() {
            return query.kind() == UserDataQuery.Kind.CLIENT_IDS || query.kind() == UserDataQuery.Kind.GROUPS;
        }

        private void record(UserDataQuery.Item item, boolean handled) {
            if (!handled) {
                left++;
            } else if (item.messages() >= 0) {
                items++;
                messages += item.messages();
                if (examples.size() < EXAMPLES_MAX) {
                    examples.add(item.id());
                }
            }
        }

        private void proceed(int partition, PagedQuery.Slice<UserDataQuery.Item> slice) {
            advanced = true;
            if (slice.more()) {
                read(partition, slice.after());
            } else if (pending.remove(partition) && pending.isEmpty()) {
                report();
            }
        }

        private void report() {
            if (!reported) {
                reported = true;
                done.accept(new Totals(items, messages, left, List.copyOf(examples), List.copyOf(pending)));
            }
        }
    }
}
