package io.covey.redaction;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Masks known secrets in free text, such as an error message or a response that quotes its request. Thread-safe. */
public final class SecretMask {
    /** What replaces a secret. */
    public static final String MASK = "****";

    /** Masking a shorter value would garble the text. */
    private static final int LENGTH_MIN = 3;
    /** From this length on, a match inside a longer word is no coincidence. */
    private static final int DISTINCTIVE_LENGTH = 12;

    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{[^}]*}");
    /** A word that is not the name of a JSON field or of a parameter. Base64 ends with = too. */
    private static final Pattern WORD = Pattern.compile("(?<![\\w.~+%-])[\\w.~+%-]{6,}+(?!\"\\s*:|=[^=\\s&;\",])");
    /** Words such as "events" also occur in error messages, and are no secret by themselves. */
    private static final Pattern ORDINARY_WORD = Pattern.compile("[A-Za-z][a-z]{0,9}");

    private static final Pattern SECRET_NAME = Pattern.compile("(?i)pass|pwd|secret|token|credential|auth|key$");

    /** Longest first, because one secret may contain another. */
    private final Map<String, Pattern> secrets = new ConcurrentSkipListMap<>(
            Comparator.comparingInt(String::length).reversed().thenComparing(Comparator.naturalOrder()));

    /** Adds a secret. */
    public void add(String secret) {
        if (secret.length() >= LENGTH_MIN) {
            secrets.put(secret, Pattern.compile(secret, Pattern.LITERAL));
        }
    }

    /** Adds {@code USER:PASSWORD} or a token, and its form in HTTP Basic authentication. */
    public void addUserInfo(String userInfo) {
        String pair = userInfo.contains(":") ? userInfo : userInfo + ":";
        add(Base64.getEncoder().encodeToString(pair.getBytes(StandardCharsets.UTF_8)));
        add(pair.substring(pair.indexOf(':') + 1));
        addText(pair.substring(0, pair.indexOf(':')));
    }

    /** Adds a text or template of which any word may be a secret, such as a path, a header value or a body. */
    public void addText(String template) {
        if (!PLACEHOLDER.matcher(template).find()) {
            addWord(template);
        }
        Matcher word = WORD.matcher(PLACEHOLDER.matcher(template).replaceAll(" "));
        while (word.find()) {
            if (!ORDINARY_WORD.matcher(word.group()).matches()) {
                addWord(word.group());
            }
        }
    }

    /**
     * Adds a text that is rarely a secret, such as a SQL literal, unless it is an ordinary word that an error needs for a
     * column or a table. A long one is also masked where an error cuts it short.
     */
    void addUnlessOrdinary(String text) {
        if (ORDINARY_WORD.matcher(text).matches()) {
            return;
        }
        addText(text);
        if (text.length() > DISTINCTIVE_LENGTH && !text.contains("${")) {
            String head = text.substring(0, DISTINCTIVE_LENGTH);
            secrets.putIfAbsent(head, Pattern.compile(Pattern.quote(head) + "[^\\s'\",)]*"));
        }
    }

    private void addWord(String word) {
        if (word.length() >= DISTINCTIVE_LENGTH) {
            add(word);
        } else if (word.length() >= LENGTH_MIN) {
            String before = word.startsWith("/") ? "(?<!/)" : "(?<!\\w)";
            secrets.putIfAbsent(word, Pattern.compile(before + Pattern.quote(word) + "(?!\\w)"));
        }
    }

    /** Adds the secrets of a value whose meaning only a plugin or a library knows, judging by its name and form. */
    public void addProperty(String name, String value) {
        if (value.contains("://")) {
            new UrlSecrets(value).addTo(this);
        } else if (SECRET_NAME.matcher(name).find()) {
            addText(value);
        }
    }

    /** Returns the text with each secret replaced by {@link #MASK}. */
    public String maskIn(String text) {
        String masked = text;
        for (Pattern secret : secrets.values()) {
            masked = secret.matcher(masked).replaceAll(MASK);
        }
        return masked;
    }
}
