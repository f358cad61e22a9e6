package io.covey.storage;

/**
 * Damage found in a data directory.
 *
 * @param file the damaged file
 * @param text a description for the operator
 * @param harmless whether only data outside the durability guarantee is affected
 */
public record StorageDamage(String file, String text, boolean harmless) {
    @Override
    public String toString() {
        return file + ": " + text;
    }
}
