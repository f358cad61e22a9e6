package io.covey.management.retention;

import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result.SessionSummary;
import io.covey.bucket.command.SessionSelection;
import io.covey.bucket.model.SessionKind;
import io.covey.management.confirm.Page;
import io.vertx.core.Future;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Counts the messages of the sinks and bridges that a change removes, adds or redirects. Confined to the management event loop. */
final class TargetQueues {
    private static final String SINKS = "sinks.";

    private final SettingsChange change;

    TargetQueues(SettingsChange change) {
        this.change = change;
    }

    Future<?> count() {
        Map<String, String> before = RetentionKeys.targets(change.before());
        Map<String, String> after = RetentionKeys.targets(change.after());
        Set<String> sections = new TreeSet<>(before.keySet());
        sections.addAll(after.keySet());
        Future<?> all = Future.succeededFuture();
        for (String section : sections) { // one after the other, because each query goes to all partitions
            String old = before.get(section);
            String target = after.get(section);
            if (target == null) {
                all = all.compose(_ -> count(section, StoredData.ORPHANED));
            } else if (old == null && change.environment().hadOtherTarget(section, target)) {
                all = all.compose(_ -> count(section, StoredData.INHERITED));
            } else if (old != null && !old.equals(target)) {
                all = all.compose(_ -> count(section, StoredData.REDIRECTED));
            }
        }
        return all;
    }

    private Future<?> count(String section, String effect) {
        boolean isSink = section.startsWith(SINKS);
        String name = section.substring(section.indexOf('.') + 1);
        String queue = (isSink ? SessionKind.SINK_QUEUE : SessionKind.BRIDGE).clientId(name);
        SessionSelection selection =
                new SessionSelection(queue + (isSink ? "/*" : "*"), true, SessionSelection.ALSO_CONNECTED);
        boolean isInherited = effect.equals(StoredData.INHERITED);
        return Page.<SessionSummary>read(answer -> change.node()
                        .listSessions(selection, MaintenanceCommand.SortOrder.QUEUE, Page.ITEMS_MAX, answer))
                .andThen(read -> {
                    // Only an inherited queue needs a confirmation, so an outage does not prevent a repair of the
                    // target.
                    if (isInherited && (read.failed() || read.result().missing().partitions() > 0)) {
                        change.findings().markIncomplete();
                    }
                })
                .onSuccess(page -> page.items().stream()
                        .filter(each -> each.queueMessages() > 0 && (each.clientId() + "/").startsWith(queue + "/"))
                        .forEach(each -> {
                            String kind = each.clientId().equals(queue + "/dead-letters")
                                    ? Effect.DEAD_LETTERS
                                    : Effect.MESSAGES;
                            change.findings().add(section, kind, each.queueMessages(), effect);
                            if (isInherited) {
                                change.findings().preserveWith(section + (isSink ? ".paused" : ".enabled"), isSink);
                            }
                        }))
                .otherwiseEmpty();
    }
}
