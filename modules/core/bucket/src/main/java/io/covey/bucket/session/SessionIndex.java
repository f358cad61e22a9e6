package io.covey.bucket.session;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.IntFunction;

/**
 * Sorts the sessions of a bucket by client id, so that an operator's query can continue at a cursor. The index is not
 * replicated state. New sessions wait in an unsorted list until a query calls {@link #sort}, so neither CONNECT nor the
 * decoding of a bucket compares client ids.
 */
public final class SessionIndex {

    /** The value of {@link SessionState#unsortedPosition} for a session that is in a block. */
    private static final int SORTED = -1;

    /** The size at which a block is split. An insert shifts part of one block. */
    private static final int BLOCK_SESSIONS_MAX = 128;

    /** Sorted, non-empty runs of sessions, in ascending order. */
    private final List<List<SessionState>> blocks = new ArrayList<>();

    private final ArrayList<SessionState> unsorted = new ArrayList<>();

    void add(SessionState session) {
        session.setUnsortedPosition(unsorted.size());
        unsorted.add(session);
    }

    void remove(SessionState session) {
        int position = session.unsortedPosition();
        if (position != SORTED) {
            SessionState last = unsorted.remove(unsorted.size() - 1);
            if (last != session) {
                unsorted.set(position, last);
                last.setUnsortedPosition(position);
            }
            return;
        }
        int number = blockOf(session.clientId());
        List<SessionState> block = blocks.get(number);
        block.remove(countBefore(block, session.clientId()));
        if (block.isEmpty()) {
            blocks.remove(number);
        }
    }

    /** Sorts at most {@code max} new sessions into the index, and returns whether all sessions are sorted. */
    public boolean sort(int max) {
        for (int i = 0; i < max && !unsorted.isEmpty(); i++) {
            insert(unsorted.remove(unsorted.size() - 1));
        }
        if (unsorted.isEmpty()) {
            unsorted.trimToSize();
        }
        return unsorted.isEmpty();
    }

    private void insert(SessionState session) {
        session.setUnsortedPosition(SORTED);
        if (blocks.isEmpty()) {
            blocks.add(new ArrayList<>(List.of(session)));
            return;
        }
        int number = blockOf(session.clientId());
        List<SessionState> block = blocks.get(number);
        block.add(countBefore(block, session.clientId()), session);
        if (block.size() == BLOCK_SESSIONS_MAX) {
            blocks.set(number, new ArrayList<>(block.subList(0, BLOCK_SESSIONS_MAX / 2)));
            blocks.add(number + 1, new ArrayList<>(block.subList(BLOCK_SESSIONS_MAX / 2, BLOCK_SESSIONS_MAX)));
        }
    }

    /** Iterates the sorted sessions, starting at or after a client id. Valid until the index changes. */
    public Iterator<SessionState> from(String clientId) {
        if (blocks.isEmpty()) {
            return Collections.emptyIterator();
        }
        int number = blockOf(clientId);
        return new Cursor(number, countBefore(blocks.get(number), clientId));
    }

    /** Returns the first block that ends at or after a client id, or else the last block. */
    private int blockOf(String clientId) {
        return countBefore(
                blocks.size() - 1,
                number -> blocks.get(number).get(blocks.get(number).size() - 1),
                clientId);
    }

    private static int countBefore(List<SessionState> block, String clientId) {
        return countBefore(block.size(), block::get, clientId);
    }

    /** Counts by binary search how many of {@code size} sorted sessions precede a client id. */
    private static int countBefore(int size, IntFunction<SessionState> sessions, String clientId) {
        int low = 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (sessions.apply(middle).clientId().compareTo(clientId) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private final class Cursor implements Iterator<SessionState> {
        private int block;
        private int index;

        Cursor(int block, int index) {
            this.block = block;
            this.index = index;
        }

        @Override
        public boolean hasNext() {
            return block < blocks.size() - 1 || index < blocks.get(block).size();
        }

        @Override
        public SessionState next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            if (index == blocks.get(block).size()) {
                block++;
                index = 0;
            }
            return blocks.get(block).get(index++);
        }
    }
}
