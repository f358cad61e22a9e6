package io.covey.bucket.command;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupSize;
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
            long deadLetterBytes) {

        private Item plus(Item other) {
            return new Item(
                    filter,
                    declaration == null ? other.declaration : declaration,
                    members + other.members,
                    connected + other.connected,
                    size.plus(other.size),
                    deadLetters + other.deadLetters,
                    deadLetterBytes + other.deadLetterBytes);
        }

        public void write(ByteWriter out) {
            GroupDeclaration.write(declaration, out.string(filter));
            size.write(out.varInt(members).varInt(connected));
            out.varLong(deadLetters).varLong(deadLetterBytes);
        }

        public static Item read(ByteReader in) {
            return new Item(
                    in.string(),
                    GroupDeclaration.read(in),
                    in.varInt(),
                    in.varInt(),
                    GroupSize.read(in),
                    in.varLong(),
                    in.varLong());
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
