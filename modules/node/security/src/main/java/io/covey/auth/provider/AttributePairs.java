package io.covey.auth.provider;

import io.covey.config.ConfigurationException;
import io.covey.config.TextFile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads client attributes that an operator has written as NAME=VALUE. */
public final class AttributePairs {
    private AttributePairs() {}

    /** Parses pairs of the form {@code name=value}. Blank ones are skipped. */
    public static Map<String, String> parse(List<String> pairs) {
        Map<String, String> attributes = new TreeMap<>();
        for (String pair : pairs.stream().filter(text -> !text.isBlank()).toList()) {
            int equals = pair.indexOf('=');
            if (equals < 0) {
                throw new ConfigurationException("an attribute has no value; expected NAME=VALUE, such as site=oslo");
            }
            String name = TextFile.strip(pair.substring(0, equals));
            if (attributes.put(name, TextFile.strip(pair.substring(equals + 1))) != null) {
                throw new ConfigurationException("the attribute '" + name + "' is given twice");
            }
        }
        return attributes;
    }
}
