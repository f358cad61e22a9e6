package io.covey.management.admin;

import io.covey.admin.Users;

/** Limits a page of users and its JSON to a quarter of the heap [bounded resources]. */
final class UserPageLimit {
    /** A character is in an object, in the growing JSON and in the response. */
    private static final int CHAR_BYTES = 4;

    /** An object with its field names, and a string in one of its lists. */
    private static final int OBJECT_BYTES = 700;

    private static final int ITEM_BYTES = 80;

    private long freeBytes = Runtime.getRuntime().maxMemory() / 4;

    boolean isSpent() {
        return freeBytes <= 0;
    }

    void addText(int characters) {
        freeBytes -= (long) CHAR_BYTES * characters;
    }

    /** Charges a user that the page has as an object. */
    void add(Users.Entry user) {
        freeBytes -= OBJECT_BYTES;
        addText(2 * user.name().length());
        user.roles().forEach(this::addItem);
        user.rules().forEach(this::addItem);
        user.attributes().keySet().forEach(this::addItem);
        user.attributes().values().forEach(this::addItem);
    }

    private void addItem(String text) {
        freeBytes -= ITEM_BYTES;
        addText(text.length());
    }
}
