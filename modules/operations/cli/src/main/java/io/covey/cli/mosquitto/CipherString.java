package io.covey.cli.mosquitto;

import io.covey.wire.settings.TlsProfile;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The result of an OpenSSL cipher string such as {@code HIGH:!aNULL:!SHA1}, among the suites that Java supports.
 *
 * @param suites the IANA names, most preferred first
 * @param unmatched the items that add no suite
 */
record CipherString(List<String> suites, List<String> unmatched) {
    private static final List<Suite> TLS_12 = tls12Suites();

    /** @param keywords OpenSSL's name of the suite, and all aliases that include it */
    private record Suite(String name, Set<String> keywords) {}

    private static List<Suite> tls12Suites() {
        List<Suite> all = new ArrayList<>();
        for (List<String> exchanges : List.of(List.of("ECDHE-ECDSA", "ECDHE-RSA", "DHE-RSA"), List.of("RSA"))) {
            for (String cipher : List.of(
                    "AES256-GCM-SHA384",
                    "CHACHA20-POLY1305",
                    "AES128-GCM-SHA256",
                    "AES256-SHA384",
                    "AES256-SHA256",
                    "AES128-SHA256",
                    "AES256-SHA",
                    "AES128-SHA")) {
                exchanges.forEach(exchange -> all.add(suite(exchange, cipher)));
            }
        }
        return all.stream().filter(suite -> TlsProfile.isSupported(suite.name)).toList();
    }

    private static Suite suite(String exchange, String cipher) {
        String[] parts = cipher.split("-", -1);
        String ianaCipher = cipher.replace("POLY1305", "POLY1305-SHA256")
                .replaceFirst("(AES...)-SHA", "$1-CBC-SHA")
                .replace("AES", "AES-");
        String name = ("TLS-" + exchange + "-WITH-" + ianaCipher).replace('-', '_');
        String ofExchange = switch (exchange) {
            case "RSA" -> "RSA kRSA aRSA";
            case "DHE-RSA" -> "DH DHE EDH kDHE kEDH aRSA";
            default -> "ECDH ECDHE EECDH kECDHE kEECDH " + (exchange.endsWith("RSA") ? "aRSA" : "ECDSA aECDSA");
        };
        String ofCipher = switch (parts[1]) {
            case "GCM" -> "AES AESGCM TLSv1.2";
            case "POLY1305" -> "TLSv1.2";
            case "SHA" -> "AES CBC SHA SHA1 " + (exchange.startsWith("EC") ? "TLSv1 TLSv1.0" : "SSLv3");
            default -> "AES CBC TLSv1.2 " + parts[1];
        };
        String own = exchange.equals("RSA") ? cipher : exchange + "-" + cipher;
        String general = cipher.startsWith("AES") ? "ALL DEFAULT HIGH FIPS" : "ALL DEFAULT HIGH";
        return new Suite(
                name,
                Set.of(String.join(" ", name, own, general, parts[0], ofExchange, ofCipher)
                        .split(" ")));
    }

    private static List<String> items(String text) {
        return Stream.of(text.split("[:;, ]|(?=@)", -1))
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Reads a list of TLS 1.3 suites, which has no operators. */
    static CipherString ofTls13(String text) {
        Predicate<String> known = TlsProfile.TLS_1_3_SUITES::contains;
        return new CipherString(
                items(text).stream().filter(known).toList(),
                items(text).stream().filter(known.negate()).toList());
    }

    /** Evaluates the syntax of ciphers(1). As there, an unknown keyword matches nothing. */
    static CipherString ofTls12(String text) {
        List<Suite> available = new ArrayList<>(TLS_12);
        List<Suite> selected = new ArrayList<>();
        List<String> unmatched = new ArrayList<>();
        for (String item : items(text)) {
            List<String> keywords = List.of(item.replaceFirst("^[!+-]", "").split("\\+", -1));
            Predicate<Suite> matches = suite -> suite.keywords.containsAll(keywords);
            switch (item.charAt(0)) {
                case '!' -> {
                    available.removeIf(matches);
                    selected.removeIf(matches);
                }
                case '-' -> selected.removeIf(matches);
                case '+' -> selected.sort(Comparator.comparing(matches::test));
                case '@' -> {
                    if (item.equals("@STRENGTH")) {
                        selected.sort(Comparator.comparing(suite -> suite.keywords.contains("AES128")));
                    }
                }
                default -> {
                    selected.addAll(available.stream()
                            .filter(matches)
                            .filter(suite -> !selected.contains(suite))
                            .toList());
                    if (TLS_12.stream().noneMatch(matches)) {
                        unmatched.add(item);
                    }
                }
            }
        }
        return new CipherString(selected.stream().map(Suite::name).toList(), unmatched);
    }
}
