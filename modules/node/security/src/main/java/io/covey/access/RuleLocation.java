package io.covey.access;

/**
 * Where a rule is defined, such as a line of a file. Rules share the strings to save memory in large ACLs.
 *
 * @param number the line or item number starting at 1, or 0 for none
 */
record RuleLocation(String before, int number, String after) {
    static RuleLocation line(String file, int number) {
        return new RuleLocation(file + " line ", number, "");
    }

    /** Returns this location with a different number. */
    RuleLocation at(int other) {
        return new RuleLocation(before, other, after);
    }

    @Override
    public String toString() {
        return before + (number == 0 ? "" : number) + after;
    }
}
