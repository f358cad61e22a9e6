package io.covey.access;

/**
 * Where the operator finds a rule, such as a line of a file. Rules share the texts, since there may be very many.
 *
 * @param number from 1, or 0 for none
 */
record RuleLocation(String before, int number, String after) {
    static RuleLocation line(String file, int number) {
        return new RuleLocation(file + " line ", number, "");
    }

    /** The same place with another number. */
    RuleLocation at(int other) {
        return new RuleLocation(before, other, after);
    }

    @Override
    public String toString() {
        return before + (number == 0 ? "" : number) + after;
    }
}
