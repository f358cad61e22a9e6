package io.covey.validation;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Translates the escapes of an ECMA 262 pattern, which JSON Schema uses, where RE2 lacks them or means another thing. */
final class EcmaRegex {
    private static final Pattern TOKEN =
            Pattern.compile("(?s)\\\\(?:u(?<pair>(?i:d[89ab])\\p{XDigit}{2}\\\\u(?i:d[c-f])\\p{XDigit}{2})"
                    + "|u(?<code>\\p{XDigit}{4}|\\{\\p{XDigit}{1,6}})|[pP]\\{(?<property>[\\w=]+)}|c(?<control>[A-Za-z])|.)"
                    + "|\\[:\\w+:]|.");

    private static final String SPACE =
            "\\t-\\r \\x{a0}\\x{1680}\\x{2000}-\\x{200a}\\x{2028}\\x{2029}\\x{202f}" + "\\x{205f}\\x{3000}\\x{feff}";

    private static final String NOT_SPACE = "\\x00-\\x08\\x0e-\\x1f!-\\x9f\\xa1-\\x{167f}\\x{1681}-\\x{1fff}"
            + "\\x{200b}-\\x{2027}\\x{202a}-\\x{202e}\\x{2030}-\\x{205e}\\x{2060}-\\x{2fff}\\x{3001}-\\x{fefe}"
            + "\\x{ff00}-\\x{10ffff}";

    /** The long names and aliases of Unicode's general categories, with their short names. */
    private static final Map<String, String> CATEGORIES = categories("""
            Letter=L Cased_Letter=LC Uppercase_Letter=Lu Lowercase_Letter=Ll Titlecase_Letter=Lt Modifier_Letter=Lm
            Other_Letter=Lo Mark=M Combining_Mark=M Nonspacing_Mark=Mn Spacing_Mark=Mc Enclosing_Mark=Me Number=N
            Decimal_Number=Nd digit=Nd Letter_Number=Nl Other_Number=No Punctuation=P punct=P Connector_Punctuation=Pc
            Dash_Punctuation=Pd Open_Punctuation=Ps Close_Punctuation=Pe Initial_Punctuation=Pi Final_Punctuation=Pf
            Other_Punctuation=Po Symbol=S Math_Symbol=Sm Currency_Symbol=Sc Modifier_Symbol=Sk Other_Symbol=So
            Separator=Z Space_Separator=Zs Line_Separator=Zl Paragraph_Separator=Zp Other=C Control=Cc cntrl=Cc
            Format=Cf Surrogate=Cs Private_Use=Co Unassigned=Cn
            """);

    private static final int CONTROL_MASK = 0x1f;
    private static final int HEX = 16;

    private EcmaRegex() {}

    private static Map<String, String> categories(String pairs) {
        Map<String, String> shortNames = new HashMap<>();
        for (String pair : pairs.strip().split("\\s+", -1)) {
            shortNames.put(pair.substring(0, pair.indexOf('=')), pair.substring(pair.indexOf('=') + 1));
        }
        return Map.copyOf(shortNames);
    }

    static String toRe2(String source) {
        StringBuilder translated = new StringBuilder();
        boolean inClass = false;
        Matcher token = TOKEN.matcher(source);
        while (token.find()) {
            translated.append(translate(token, inClass));
            inClass = inClass ? !token.group().equals("]") : token.group().equals("[");
        }
        return translated.toString();
    }

    private static String translate(Matcher token, boolean inClass) {
        String text = token.group();
        if (token.group("pair") != null) {
            char high = (char) Integer.parseInt(text.substring(2, 6), HEX);
            return codePoint(Character.toCodePoint(high, (char) Integer.parseInt(text.substring(8), HEX)));
        }
        if (token.group("code") != null) {
            return codePoint(Integer.parseInt(token.group("code").replaceAll("[{}]", ""), HEX));
        }
        if (token.group("control") != null) {
            return codePoint(text.charAt(2) & CONTROL_MASK);
        }
        if (token.group("property") != null) {
            return property(token.group("property"), text.charAt(1), inClass);
        }
        return switch (text) {
            case "\\s" -> ranges(SPACE, inClass);
            case "\\S" -> ranges(NOT_SPACE, inClass);
            default -> text;
        };
    }

    private static String codePoint(int value) {
        return "\\x{" + Integer.toHexString(value) + "}";
    }

    private static String ranges(String ranges, boolean inClass) {
        return inClass ? ranges : "[" + ranges + "]";
    }

    /** @param letter p, or P for the complement */
    private static String property(String given, char letter, boolean inClass) {
        String value = given.replaceFirst("^(General_Category|gc|Script|sc)=", "");
        String name = CATEGORIES.getOrDefault(value, value);
        String ofRe2 = "\\" + letter + "{" + name + "}";
        if (name.matches("(?!Cn)[A-Z][a-z]?|Any")) {
            return ofRe2;
        }
        try {
            return ranges(rangesOf(Pattern.compile("\\" + letter + "{Is" + name + "}")), inClass);
        } catch (PatternSyntaxException unknown) {
            return ofRe2; // RE2 reports the name
        }
    }

    /** Escapes only where needed, because the length of a pattern is limited, and a property has hundreds of ranges. */
    private static String inRange(int point) {
        return point < 0x80 || Character.getType(point) == Character.SURROGATE
                ? codePoint(point)
                : Character.toString(point);
    }

    /** Lists the code points of a script or a binary property, most names of which RE2 does not know. */
    private static String rangesOf(Pattern property) {
        StringBuilder ranges = new StringBuilder();
        StringBuilder character = new StringBuilder();
        Matcher matcher = property.matcher("");
        int first = -1;
        for (int point = 0; point <= Character.MAX_CODE_POINT + 1; point++) {
            character.setLength(0);
            boolean matches = point <= Character.MAX_CODE_POINT
                    && matcher.reset(character.appendCodePoint(point)).matches();
            if (matches && first < 0) {
                first = point;
            } else if (!matches && first >= 0) {
                ranges.append(inRange(first)).append('-').append(inRange(point - 1));
                first = -1;
            }
        }
        return ranges.toString();
    }
}
