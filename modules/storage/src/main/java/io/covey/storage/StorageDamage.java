package io.covey.storage;

/**
 * A damaged place in a directory.
 *
 * @param file the damaged file
 * @param text what is damaged, for the operator
 * @param harmless whether the place had only data that no promise covers, so that nothing is missing
 */
public record StorageDamage(String file, String text, boolean harmless) {
    @Override
    public String toString() {
        return file + ": " + text;
    }
}
