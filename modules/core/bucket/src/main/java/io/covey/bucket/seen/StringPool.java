package io.covey.bucket.seen;

import io.covey.bucket.memory.MemoryAccount;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Numbers the few names that many records share, and forgets each with its last record. Equal on all replicas. */
final class StringPool {
    private static final int ENTRY_BYTES = 128;

    private final MemoryAccount memoryAccount;
    private final Map<String, Entry> byText = new HashMap<>();
    /** Has null for a free number, but not at its end. */
    private final List<@Nullable Entry> byNumber = new ArrayList<>();

    private static final class Entry {
        private final String text;
        private final int number;
        private int references;

        Entry(String text, int number) {
            this.text = text;
            this.number = number;
        }

        long bytes() {
            return ENTRY_BYTES + 2L * text.length();
        }
    }

    StringPool(MemoryAccount memoryAccount) {
        this.memoryAccount = memoryAccount;
    }

    boolean isEmpty() {
        return byText.isEmpty();
    }

    /** Returns the number of a text, which is valid until it is released. */
    int acquire(String text) {
        Entry entry = byText.get(text);
        if (entry == null) {
            int free = byNumber.indexOf(null);
            entry = add(text, free < 0 ? byNumber.size() : free);
        }
        entry.references++;
        return entry.number;
    }

    private Entry add(String text, int number) {
        Entry entry = new Entry(text, number);
        while (byNumber.size() <= number) {
            byNumber.add(null);
        }
        byNumber.set(number, entry);
        byText.put(text, entry);
        memoryAccount.add(entry.bytes());
        return entry;
    }

    String text(int number) {
        return Objects.requireNonNull(byNumber.get(number)).text;
    }

    void release(int number) {
        Entry entry = Objects.requireNonNull(byNumber.get(number));
        if (--entry.references == 0) {
            byText.remove(entry.text);
            byNumber.set(number, null);
            memoryAccount.add(-entry.bytes());
            while (!byNumber.isEmpty() && byNumber.getLast() == null) {
                byNumber.removeLast();
            }
        }
    }

    void write(ByteWriter out) {
        out.varInt(byText.size());
        for (Entry entry : byNumber) {
            if (entry != null) {
                out.string(entry.text).varInt(entry.number).varInt(entry.references);
            }
        }
    }

    void read(ByteReader in) {
        for (int i = ListCodec.count(in); i > 0; i--) {
            add(in.string(), in.varInt()).references = in.varInt();
        }
    }
}
