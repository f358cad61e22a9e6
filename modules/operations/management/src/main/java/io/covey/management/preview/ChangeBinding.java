package io.covey.management.preview;

import io.covey.admin.Overrides;
import io.covey.api.ConfigurationApi;
import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.Release;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.admin.ChangeGuard;
import io.covey.management.admin.RunningSettings;
import io.covey.management.confirm.Counts;
import io.covey.management.confirm.PreviewToken;
import io.covey.management.http.ApiException;
import io.covey.management.query.RunningBroker;
import io.covey.management.retention.RetentionCheck;
import io.covey.management.retention.RetentionKeys;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Binds a change to its preview by examining the cluster again, and rejects an unconfirmed change that would delete stored
 * messages. Confined to the management event loop.
 */
public final class ChangeBinding implements ChangeGuard {
    private static final int CONFLICT = 409;

    /** Counted by a preview that has run out of time. Its operator has accepted that more may be affected. */
    private static final String INCOMPLETE = "incomplete";

    private final Vertx vertx;
    private final PreviewRoutes previews;
    private final RunningSettings settings;
    private final Overrides overrides;
    private final RetentionCheck retention;

    public ChangeBinding(
            Vertx vertx,
            PreviewRoutes previews,
            RunningSettings settings,
            Overrides overrides,
            RetentionCheck retention) {
        this.vertx = vertx;
        this.previews = previews;
        this.settings = settings;
        this.overrides = overrides;
        this.retention = retention;
    }

    /** Names the subject of a change. The values are left out, because a token would let secrets be guessed. */
    static List<?> selection(ProposedChange change) {
        return List.of(
                "change",
                new TreeSet<>(Objects.requireNonNullElse(change.settings(), Map.<String, String>of())
                        .keySet()),
                String.valueOf(change.reset()),
                String.valueOf(change.reload()),
                change.role() == null ? "" : "role " + change.role().name(),
                change.user() == null ? "" : "user " + change.user().name());
    }

    /** Returns what a confirmation covers: the numbers of a preview, and the new values of the {@link RetentionKeys}. */
    static Counts counts(
            Tally.Counts tally, @Nullable Release release, List<StoredData> stored, Map<String, String> changes) {
        Counts counts = new Counts(List.of());
        counts.add(Effect.CLIENTS, tally.disconnected() + tally.denied());
        counts.add(Effect.SESSIONS, tally.queues() + (release == null ? 0 : release.offlineSessions()));
        counts.add(Effect.MESSAGES, tally.messages());
        counts.add(Effect.WITHHELD, release == null ? 0 : release.messages());
        counts.add(INCOMPLETE, tally.complete() ? 0 : 1);
        stored.stream().filter(StoredData::needsConfirmation).forEach(each -> counts.add(each.kind(), each.count()));
        changes.forEach((key, value) -> counts.bind(key + "=" + value));
        return counts;
    }

    /** Returns the counts for a response. */
    static Map<String, Long> shown(Counts counts) {
        Map<String, Long> shown = counts.toMap();
        shown.remove(INCOMPLETE);
        return shown;
    }

    @Override
    public Future<String> check(ProposedChange change, boolean restores, ChangeConfirmation given) {
        String confirm = given.confirm();
        if (confirm == null) {
            return requireNoLoss(change, restores);
        }
        PreviewToken token = PreviewToken.verify(confirm, selection(change), System.currentTimeMillis());
        boolean wasComplete = token.count(INCOMPLETE) == 0;
        return previews.run(change, wasComplete ? ConfigurationApi.PREVIEW_SECONDS_MAX : 1)
                .compose(now -> {
                    String fingerprint = now.fingerprint();
                    if (fingerprint == null) {
                        return requireNoLoss(change, restores);
                    }
                    if (wasComplete && now.counts().get(INCOMPLETE) > 0) {
                        throw new ApiException(
                                RunningBroker.UNAVAILABLE,
                                "not everything could be examined, so the preview cannot be verified; nothing was changed; repeat it");
                    }
                    token.requireCovers(
                            now.counts(),
                            kind -> !wasComplete || (given.withNewMessages() && !kind.equals(Effect.CLIENTS)),
                            "affect");
                    return Future.succeededFuture(fingerprint);
                });
    }

    /** Leaves a reload to each node, which checks the file that it reads. */
    private Future<String> requireNoLoss(ProposedChange change, boolean restores) {
        Map<String, String> set = Objects.requireNonNullElse(change.settings(), Map.of());
        String reset = change.reset();
        if (reset == null && set.keySet().stream().noneMatch(RetentionKeys::contains)) {
            return Future.succeededFuture(UNCONFIRMED);
        }
        Context context = vertx.getOrCreateContext();
        Configuration before = settings.effective();
        return vertx.executeBlocking(() -> after(
                        new Overrides.Edit(set, reset == null ? Set.of() : overrides.storedKeys(reset), restores)))
                .compose(after -> Future.fromCompletionStage(
                        retention.run(
                                before,
                                Objects.requireNonNull(after).orElse(before),
                                ConfigurationApi.PREVIEW_SECONDS_MAX),
                        context))
                .map(found -> {
                    if (found.needsConfirmation()) {
                        throw new ApiException(
                                CONFLICT,
                                "the change needs a confirmation: " + found.describe()
                                        + "; nothing was changed; run the"
                                        + " command with --dry-run or --yes, or send effect.confirm of POST /api/v1/preview as confirm");
                    }
                    return UNCONFIRMED;
                });
    }

    /** Returns the configuration after an edit, or nothing if that is invalid, which the change itself then reports. */
    private Optional<Configuration> after(Overrides.Edit edit) {
        try {
            return Optional.of(settings.preview(edit, false).applicable());
        } catch (ConfigurationException _) {
            return Optional.empty();
        }
    }
}
