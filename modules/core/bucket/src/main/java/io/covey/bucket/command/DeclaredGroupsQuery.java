package io.covey.bucket.command;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Lists the declared groups by filter. */
public record DeclaredGroupsQuery() implements RankedQuery<DeclaredGroupsQuery.Item> {

    /**
     * What one or several buckets have of a group.
     *
     * @param declaration null in the bucket that has only the dead letters
     */
    public record Item(
            String filter,
            @Nullable GroupDeclaration declaration,
            int members,
            int connected,
            GroupSize size,
            long deadLetters,
            long deadLetterBytes,
            HistoryStatus history) {
        /** Describes a group without a history. */
        public Item(
                String filter,
                @Nullable GroupDeclaration declaration,
                int members,
                int connected,
                GroupSize size,
                long deadLetters,
                long deadLetterBytes) {
            this(filter, declaration, members, connected, size, deadLetters, deadLetterBytes, HistoryStatus.NONE);
        }

        private Item plus(Item other) {
            return new Item(
                    filter,
                    declaration == null ? other.declaration : declaration,
                    members + other.members,
                    connected + other.connected,
                    size.plus(other.size),
                    deadLetters + other.deadLetters,
                    deadLetterBytes + other.deadLetterBytes,
                    declaration == null ? other.history : history);
        }

        public void write(ByteWriter out) {
            GroupDeclaration.write(declaration, out.string(filter));
            size.write(out.varInt(members).varInt(connected));
            out.varLong(deadLetters).varLong(deadLetterBytes);
            if (declaration != null && declaration.history() != null) {
                history.write(out);
            }
        }

        public static Item read(ByteReader in) {
            String filter = in.string();
            GroupDeclaration declaration = GroupDeclaration.read(in);
            return new Item(
                    filter,
                    declaration,
                    in.varInt(),
                    in.varInt(),
                    GroupSize.read(in),
                    in.varLong(),
                    in.varLong(),
                    declaration == null || declaration.history() == null ? HistoryStatus.NONE : HistoryStatus.read(in));
        }
    }

    @Override
    public Class<Item> itemType() {
        return Item.class;
    }

    @Override
    public Comparator<Item> order() {
        return Comparator.comparing(Item::filter);
    }

    @Override
    public List<Item> merge(List<Item> items, int max) {
        Map<String, Item> byFilter = new TreeMap<>();
        items.forEach(item -> byFilter.merge(item.filter(), item, Item::plus));
        return byFilter.values().stream().limit(max).toList();
    }
}
