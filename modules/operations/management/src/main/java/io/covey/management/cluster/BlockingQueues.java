package io.covey.management.cluster;

import io.covey.api.ClusterApi.BlockingQueue;
import io.covey.broker.declared.DeclaredGroup;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SessionKind;
import io.covey.bucket.share.BlockForecast;
import io.covey.protocol.topic.Namespace;
import io.covey.protocol.topic.TopicFilters;
import java.util.List;
import java.util.regex.Pattern;

/** Describes the queues that block their topics, or soon will, with the command that deletes each. */
final class BlockingQueues {
    private static final Pattern PLAIN_WORD = Pattern.compile("[\\w@%+=:,./-]+");

    private BlockingQueues() {}

    static BlockingQueue describe(BlockForecast forecast, List<DeclaredGroup> declared) {
        QueueName queue = forecast.queue();
        List<String> filters =
                forecast.filters().stream().map(TopicFilters::plainFilter).toList();
        return new BlockingQueue(
                queue.name(),
                queue.group() ? "group" : queue.isBroadcastLog() ? "broadcast" : "session",
                forecast.bytes(),
                filters,
                forecast.similar(),
                forecast.limit(),
                forecast.seconds() < 0 ? null : forecast.seconds(),
                deleteCommand(forecast, declared));
    }

    private static String deleteCommand(BlockForecast forecast, List<DeclaredGroup> declared) {
        QueueName queue = forecast.queue();
        if (queue.group()) {
            return declared.stream()
                    .filter(group -> group.measured().filter().equals(queue.name()))
                    .findFirst()
                    .map(group -> command("covey groups delete --force", group.name()))
                    .orElse("");
        }
        // These sessions are too many to name, so the operator must check the selection.
        if (queue.isBroadcastLog() || forecast.similar() > 0) {
            return command(
                    "covey sessions --offline 7d --delete --dry-run",
                    Namespace.containing(queue.name()).id("*"));
        }
        String session = queue.sessionId(); // withheld messages are purged without their client's session
        return command(
                SessionKind.of(session) == SessionKind.CLIENT ? "covey kick --delete" : "covey queue --purge", session);
    }

    /** Appends a name so that neither a POSIX shell nor the command interprets it. */
    private static String command(String start, String name) {
        String word = PLAIN_WORD.matcher(name).matches() ? name : "'" + name.replace("'", "'\\''") + "'";
        return start + (name.startsWith("-") ? " -- " : " ") + word;
    }
}
