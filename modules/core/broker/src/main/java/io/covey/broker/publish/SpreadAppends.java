package io.covey.broker.publish;

import io.covey.broker.lane.Lane;
import io.covey.broker.lane.Lanes;
import io.covey.broker.runtime.BackPressureSource;
import io.covey.broker.runtime.ShardStatus;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.GroupCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.tenant.DeferralFence;
import io.covey.control.EventLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends messages to the parts of spread groups (ADR 0008). The shard learns that a group is spread when its home
 * redirects an append. Confined to the shard's event loop.
 *
 * <p>A publish that may be retried always goes to the home first, which may have queued an earlier attempt
 * [exactly once]. Later messages wait for that response, so that they do not overtake it [message ordering].
 */
public final class SpreadAppends {
    /** How long a layout is cached without being used. */
    private static final long IDLE_MICROS = 60_000_000;

    /** A command without effect, whose result shows that the lane's earlier commands are complete. */
    private static final Command BARRIER = new Command.DescribeSession("");

    private final EventLoop loop;
    private final ShardStatus status;
    private final Lanes lanes;
    private final Map<String, Target> targets = new HashMap<>();
    private long version;

    public SpreadAppends(EventLoop loop, ShardStatus status, Lanes lanes) {
        this.loop = loop;
        this.status = status;
        this.lanes = lanes;
    }

    /** Returns a number that changes with the results of {@link #isSpread}. */
    long version() {
        return version;
    }

    boolean isSpread(String filter) {
        return targets.containsKey(filter);
    }

    /**
     * Sends a publication to a group that {@link #isSpread}. One with an origin must just have been sent to the home.
     *
     * @return the overloaded lane for which the publisher has to pause, or null
     */
    @Nullable
    BackPressureSource start(Publication publication, String filter) {
        Target target = Objects.requireNonNull(targets.get(filter));
        target.used = true;
        if (publication.origin != null) {
            target.awaitHome();
            return null;
        }
        publication.addDestination();
        return target.send(publication);
    }

    /** Handles the result of an append that names groups. */
    void completed(Publication publication, Result result) {
        if (!(result instanceof Result.Redirected redirected)) {
            publication.accept(result);
            return;
        }
        for (Result.Redirected.SpreadGroup group : redirected.groups()) {
            QueueName part = QueueName.ofGroup(
                    group.filter(), group.layout().part(publication.publisher, publication.message.topic()));
            sendToPart(publication, part, group.layout().generation(), false);
            learn(group);
        }
        publication.accept(redirected.others());
    }

    /** @param replay whether the message is a dead letter, which outlives the group that has rejected it */
    void sendToPart(Publication publication, QueueName part, long generation, boolean replay) {
        publication.addDestination();
        publication.owner.sentTo(publication, part.partition(lanes.count()));
        // If the part is gone, the group has ended since the home accepted the message.
        lanes.lane(part).submit(append(part, generation, publication), true, queued -> {
            if (queued instanceof Result.Appended) {
                appended(publication, part, generation, queued);
            } else if (replay) {
                sendHomeInstead(publication, part, generation);
            } else {
                publication.matched--;
                publication.confirmed(null);
            }
        });
    }

    /** Sends a dead letter to the current group with its filter, as if the earlier group had not been spread. */
    private void sendHomeInstead(Publication publication, QueueName part, long generation) {
        QueueName home = QueueName.ofGroup(part.name(), QueueName.HOME);
        publication.matched--; // the group may have no member
        lanes.lane(home)
                .submit(
                        append(home, generation, publication),
                        true,
                        result -> completed(publication, publication.fromPart(part, generation, result)));
    }

    private static void appended(Publication publication, QueueName part, long generation, Result result) {
        publication.accept(publication.fromPart(part, generation, result));
    }

    private static Command append(QueueName queue, long generation, Publication publication) {
        // A home does not deduplicate this command, so the worker of a deferred queue could not retry it.
        int fence = queue.part() == QueueName.HOME ? DeferralFence.NONE : publication.fence;
        return new GroupCommand.Append(
                queue, generation, publication.message, publication.publisher, publication.origin, fence);
    }

    private void learn(Result.Redirected.SpreadGroup group) {
        if (!isSpread(group.filter())) {
            Target target = new Target(group.filter(), group.layout());
            targets.put(group.filter(), target);
            version++;
            target.awaitHome();
            loop.schedule(IDLE_MICROS, target::expire);
        }
    }

    /** A group that was spread when this shard last heard of it. */
    private final class Target {
        private final GroupLayout layout;
        private final QueueName[] queues = new QueueName[GroupLayout.PARTS + 1];
        private final Lane[] queueLanes = new Lane[GroupLayout.PARTS + 1];

        /** The publications that wait for the latest barrier, or null if none is in flight. */
        private @Nullable List<Publication> held;

        /** Not null once the layout is outdated: the publications for the home, after those that parts still reject. */
        private @Nullable List<Publication> forHome;

        /** The appends and barriers in flight. */
        private int outstanding;

        private boolean used;

        Target(String filter, GroupLayout layout) {
            this.layout = layout;
            for (int part = 0; part < queues.length; part++) {
                queues[part] = QueueName.ofGroup(filter, part);
                queueLanes[part] = lanes.lane(queues[part]);
            }
        }

        void awaitHome() {
            List<Publication> waiting = new ArrayList<>();
            held = waiting;
            outstanding++;
            queueLanes[QueueName.HOME].submit(BARRIER, true, result -> {
                held = held == waiting ? null : held;
                waiting.forEach(this::sendNow);
                finishOne();
            });
        }

        @Nullable
        BackPressureSource send(Publication publication) {
            if (held != null) {
                held.add(publication);
                return null;
            }
            return sendNow(publication);
        }

        private @Nullable BackPressureSource sendNow(Publication publication) {
            if (forHome != null) {
                forHome.add(publication);
                return null;
            }
            int part = layout.part(publication.publisher, publication.message.topic());
            outstanding++;
            queueLanes[part].submit(append(queues[part], layout.generation(), publication), true, result -> {
                if (result instanceof Result.Fenced) {
                    outdate();
                    sendHome(publication);
                } else {
                    appended(publication, queues[part], layout.generation(), result);
                }
                finishOne();
            });
            return queueLanes[part].congestion();
        }

        private void sendHome(Publication publication) {
            publication.matched--; // the group may have ended
            queueLanes[QueueName.HOME].submit(
                    append(queues[QueueName.HOME], layout.generation(), publication),
                    true,
                    result -> completed(publication, result));
        }

        private void outdate() {
            forHome = forHome == null ? new ArrayList<>() : forHome;
        }

        private void finishOne() {
            if (--outstanding == 0 && forHome != null) {
                forget();
                forHome.forEach(this::sendHome);
            }
        }

        private void forget() {
            targets.remove(queues[QueueName.HOME].name());
            version++;
        }

        void expire() {
            if (forHome != null || status.isOver()) {
                return;
            }
            if (!used && outstanding == 0) {
                forget();
            } else {
                used = false;
                loop.schedule(IDLE_MICROS, this::expire);
            }
        }
    }
}
