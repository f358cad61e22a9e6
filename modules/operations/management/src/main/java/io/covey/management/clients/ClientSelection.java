package io.covey.management.clients;

import io.covey.api.ClientsApi.ActionResult;
import io.covey.api.ClientsApi.ClientError;
import io.covey.api.Missing;
import io.covey.api.confirm.Effect;
import io.covey.management.clients.ClientActions.Target;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.Page;
import io.covey.management.confirm.Removal;
import io.covey.management.confirm.Scan;
import io.covey.management.confirm.Selection;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** The clients on which one request runs its action. Confined to the management event loop. */
final class ClientSelection implements Selection<Target> {

    private static final int LISTED = 100;

    /** The maximum number of clients of a request without a preview. The response indicates whether more match. */
    private static final int UNCONFIRMED_MAX = 10_000;

    private final ClientActions actions;
    private final ClientAction action;
    private final Removal removal;
    private final Scan.Pages<Target> pages;
    private final GroupBacklogs groups;
    private final boolean bindsNames;
    private final List<String> first = new ArrayList<>();
    private final List<ClientError> failed = new ArrayList<>();
    private final LongStream.Builder counted = LongStream.builder();
    private long @Nullable [] covered;
    private long selected;

    /**
     * @param bindsNames whether a client can start to match without connecting or disconnecting. A confirmation then
     *     holds only for exactly the previewed clients, and runs in one slice, which knows their names.
     */
    ClientSelection(
            ClientActions actions,
            ClientAction action,
            Removal removal,
            Scan.Pages<Target> pages,
            GroupBacklogs groups,
            boolean bindsNames) {
        this.actions = actions;
        this.action = action;
        this.removal = removal;
        this.pages = pages;
        this.groups = groups;
        this.bindsNames = bindsNames;
    }

    /** Runs the request, starting after a client id. */
    Future<ActionResult> run(String after) {
        return removal.run(this, after).map(effect -> {
            boolean dryRun = removal.isDryRun();
            long clients = effect.count(Effect.CLIENTS);
            return new ActionResult(
                    dryRun ? clients : selected,
                    dryRun ? 0 : clients,
                    failed,
                    first,
                    dryRun,
                    removal.scan().missing(),
                    removal.rest() != null,
                    removal.isConfirmed() ? null : removal.rest(),
                    effect);
        });
    }

    @Override
    public Future<Page<Target>> read(String after) {
        return pages.read(after);
    }

    @Override
    public void count(Target target, Counts counts) {
        counts.add(Effect.CLIENTS, 1);
        // A bounded purge spares new messages, so they do not make its preview outdated.
        boolean sparesNew = removal.isConfirmed() && action.kind() == ClientAction.Kind.PURGE;
        if (action.takesMessages() && !sparesNew) {
            counts.addQueue(target.clientId(), target.messages(), target.dropped());
        }
        leaveGroups(target, counts);
        if (bindsNames) {
            counts.bind(target.clientId());
            counted.add(Counts.hash(target.clientId()));
        }
        if (removal.isDryRun()) {
            list(target);
        }
    }

    private void leaveGroups(Target target, Counts counts) {
        groups.leave(target.clientId(), group -> action.endsMembership(target, group), counts);
    }

    private void list(Target target) {
        if (first.size() < LISTED) {
            first.add(target.clientId());
        }
    }

    @Override
    public Future<?> remove(List<Target> found, Counts removed) {
        List<Target> targets = found.stream().filter(this::isCovered).toList();
        if (targets.isEmpty()) {
            return Future.succeededFuture();
        }
        selected += targets.size();
        targets.forEach(this::list);
        Promise<ClientActions.Outcome> done = Promise.promise();
        actions.act(action, targets, removal, done::complete);
        return done.future().onSuccess(outcome -> {
            removed.add(Effect.CLIENTS, outcome.done().size());
            outcome.done().forEach(target -> leaveGroups(target, removed));
            outcome.failed().stream()
                    .limit((long) ClientActions.FAILED_MAX - failed.size())
                    .forEach(failed::add);
            removal.scan().addMissing(Missing.ofNodes(outcome.silent()));
        });
    }

    private boolean isCovered(Target target) {
        if (!bindsNames || !removal.isConfirmed()) {
            return true;
        }
        if (covered == null) {
            covered = counted.build().sorted().toArray();
        }
        return Arrays.binarySearch(covered, Counts.hash(target.clientId())) >= 0;
    }

    @Override
    public boolean mayGrow() {
        return true;
    }

    @Override
    public boolean needsOwnRecount() {
        return bindsNames;
    }

    @Override
    public boolean pauses() {
        return removal.isConfirmed() ? !bindsNames && removal.isSliceOver() : selected >= UNCONFIRMED_MAX;
    }
}
