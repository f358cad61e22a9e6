package io.covey.broker.declared;

import io.covey.bucket.command.DeclaredGroupsQuery;
import io.covey.bucket.model.GroupDeclaration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A stored declaration and its measurements, as an operator sees them.
 *
 * @param name unique among the groups of one listing
 * @param configured whether this node's configuration has the group
 */
public record DeclaredGroup(
        String name, boolean configured, GroupDeclaration declaration, DeclaredGroupsQuery.Item measured) {

    /**
     * Names the groups of a listing. If the filter of a name has changed in the configuration, the earlier group stays
     * with its messages, and gets a suffix.
     */
    static List<DeclaredGroup> of(List<DeclaredGroupsQuery.Item> items, Map<String, GroupDeclaration> configuration) {
        Map<String, Integer> uses = new HashMap<>();
        configuration.values().forEach(each -> uses.put(each.name(), 1));
        items.stream()
                .filter(item -> !configuration.containsKey(item.filter()))
                .forEach(item -> uses.merge(stored(item).name(), 1, Integer::sum));
        return items.stream()
                .map(item -> {
                    GroupDeclaration own = configuration.get(item.filter());
                    String name = own == null ? stored(item).name() : own.name();
                    boolean isUnique = own != null || uses.getOrDefault(name, 0) == 1;
                    String suffix = isUnique
                            ? ""
                            : "~" + Integer.toHexString(item.filter().hashCode());
                    return new DeclaredGroup(name + suffix, own != null, stored(item), item);
                })
                .toList();
    }

    private static GroupDeclaration stored(DeclaredGroupsQuery.Item item) {
        return Objects.requireNonNull(item.declaration());
    }

    /** Returns {@code $share/name/filter}, in the scoped form for a tenant's group. */
    public String filter() {
        return measured.filter();
    }

    /** Returns the number of messages that wait or are unacknowledged. */
    public long backlog() {
        return measured.size().messages() + measured.size().lent();
    }

    /** Returns the age of the oldest waiting message, or 0. */
    public long lagMillis(long nowMillis) {
        long oldest = measured.size().oldestAtMillis();
        return oldest < 0 ? 0 : Math.max(0, nowMillis - oldest);
    }

    /** Returns the age of the oldest message in the history, or 0. */
    public long historyAgeMillis(long nowMillis) {
        long oldest = measured.history().size().oldestAtMillis();
        return oldest < 0 ? 0 : Math.max(0, nowMillis - oldest);
    }

    public boolean areDeadLettersFull() {
        GroupDeclaration.Retries retries = declaration.retries();
        return retries != null && measured.deadLetterBytes() >= retries.deadLetterBytesMax();
    }
}
