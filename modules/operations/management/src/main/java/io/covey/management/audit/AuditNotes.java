package io.covey.management.audit;

import io.covey.api.ConfigurationApi.ChangedValue;
import io.vertx.ext.web.RoutingContext;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects audit details and warnings on the administration's thread, which must not touch the request. */
public final class AuditNotes {
    private static final int WARNINGS_MAX = 20;

    private final List<Consumer<RoutingContext>> notes = new ArrayList<>();

    private final Set<String> warnings = new LinkedHashSet<>();

    /** Adds warnings for the response and the log. */
    public void warn(List<String> more) {
        warnings.addAll(more);
    }

    /** Returns the first warnings, and the number of the others. An import may cause one per user. */
    public List<String> warnings() {
        List<String> first =
                new ArrayList<>(warnings.stream().limit(WARNINGS_MAX).toList());
        if (warnings.size() > WARNINGS_MAX) {
            first.add((warnings.size() - WARNINGS_MAX) + " more warnings are not shown");
        }
        return first;
    }

    /** Defers {@link AuditLog#setWhat}. */
    public void setWhat(String what) {
        notes.add(context -> AuditLog.setWhat(context, what));
    }

    /** Records the old and the new value of something that a request has changed. They must not contain secrets. */
    public void addValue(String name, @Nullable String before, @Nullable String after) {
        String oldText = Objects.requireNonNullElse(before, "");
        String newText = Objects.requireNonNullElse(after, "");
        boolean isCut = Math.max(oldText.length(), newText.length()) > AuditLog.TEXT_CHARS_MAX;
        add(new ChangedValue(name, before, after, isCut ? LineDiff.of(lines(oldText), lines(newText)) : null));
    }

    private static List<String> lines(String text) {
        return text.replace("; ", "\n").lines().toList();
    }

    /** Records how a list, such as ACL rules, has changed. Null means that its owner does not exist. */
    public void addList(String name, @Nullable List<String> before, @Nullable List<String> after) {
        if (!Objects.equals(before, after)) {
            add(new ChangedValue(
                    name,
                    before == null ? null : String.join("; ", before),
                    after == null ? null : String.join("; ", after),
                    LineDiff.of(
                            Objects.requireNonNullElse(before, List.of()),
                            Objects.requireNonNullElse(after, List.of()))));
        }
    }

    private void add(ChangedValue value) {
        notes.add(context -> AuditLog.addValue(context, value));
    }

    /** Adds the details to a request. Runs on the management event loop. */
    public void applyTo(RoutingContext context) {
        notes.forEach(note -> note.accept(context));
    }
}
