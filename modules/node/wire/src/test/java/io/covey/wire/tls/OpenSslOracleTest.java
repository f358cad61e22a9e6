package io.covey.wire.tls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.covey.tls.CertificateException;
import io.covey.tls.ClientTrustManager;
import io.covey.wire.settings.TlsProfile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A listener accepts no client certificate that {@code openssl verify -purpose sslclient} rejects, with either TLS
 * library and version. Unless a trait says otherwise, it also accepts each one that OpenSSL accepts.
 */
@Tag("slow")
@Tag("sampled")
class OpenSslOracleTest {
    private static final boolean SAMPLE = Boolean.getBoolean("covey.sample");
    private static final Pattern NO_ROOT = Pattern.compile("error (2|19|20) at");

    /**
     * Which certificates are where. Level 0 is the client's.
     *
     * @param trusted the levels in the CA file
     * @param sent the levels that the client sends after its own certificate
     */
    private record Layout(int length, List<Integer> trusted, List<Integer> sent) {}

    private static final Layout ROOT_ONLY = new Layout(2, List.of(1), List.of());
    private static final Layout BOTH_IN_FILE = new Layout(3, List.of(1, 2), List.of());

    private static final List<Layout> LAYOUTS = List.of(
            ROOT_ONLY,
            BOTH_IN_FILE,
            new Layout(1, List.of(0), List.of()),
            new Layout(2, List.of(0), List.of()),
            new Layout(2, List.of(0), List.of(1)),
            new Layout(2, List.of(0, 1), List.of()),
            new Layout(3, List.of(2), List.of(1)),
            new Layout(3, List.of(2), List.of()),
            new Layout(3, List.of(1), List.of()),
            new Layout(3, List.of(1), List.of(1, 2)),
            new Layout(3, List.of(2, 1), List.of(1, 2)),
            new Layout(3, List.of(0, 2), List.of(1)),
            new Layout(4, List.of(3), List.of(2, 1)),
            new Layout(4, List.of(2), List.of(1)),
            new Layout(4, List.of(3, 2), List.of(1)),
            new Layout(4, List.of(1, 2, 3), List.of()));

    private record Placed(PkiTrait trait, int level) {
        @Override
        public String toString() {
            return trait.name() + " at " + level;
        }
    }

    @TempDir
    Path directory;

    private final Random random = new Random(1);
    private final List<String> differences = new ArrayList<>();
    private int cases;
    private int accepted;

    @BeforeAll
    static void requireOpenSsl() throws Exception {
        boolean found =
                new ProcessBuilder("sh", "-c", "command -v openssl").start().waitFor() == 0;
        assertThat(found || !"true".equals(System.getenv("COVEY_REQUIRE_TOOLS")))
                .as("openssl is installed")
                .isTrue();
        assumeTrue(found, "openssl is not installed");
    }

    @Test
    void certificates() throws Exception {
        compareEach(PkiTrait.ofCertificates(), 0);
    }

    @Test
    void nameConstraints() throws Exception {
        compareEach(PkiTrait.ofNameConstraints(), 1);
    }

    @Test
    void revocationLists() throws Exception {
        compareEach(PkiTrait.ofLists(), 0);
    }

    @Test
    void combinations() throws Exception {
        List<List<PkiTrait>> groups =
                List.of(PkiTrait.ofCertificates(), PkiTrait.ofNameConstraints(), PkiTrait.ofLists());
        for (int i = 0; i < (SAMPLE ? 40 : 1_000); i++) {
            Layout layout = pick(LAYOUTS);
            List<Placed> traits = new ArrayList<>();
            for (List<PkiTrait> group : groups) {
                if (random.nextInt(3) > 0) {
                    traits.add(new Placed(pick(group), random.nextInt(layout.length)));
                }
            }
            compare(layout, traits);
        }
        assertNoDifferences();
    }

    /** The sample has each trait once at the lowest level that it can affect, and once at a random place. */
    private void compareEach(List<PkiTrait> traits, int lowestLevel) throws Exception {
        for (PkiTrait trait : traits) {
            compare(BOTH_IN_FILE, List.of(new Placed(trait, lowestLevel)));
            for (int i = 0; i < (SAMPLE ? 1 : 12); i++) {
                Layout layout = pick(LAYOUTS);
                compare(layout, List.of(new Placed(trait, random.nextInt(layout.length))));
            }
        }
        assertNoDifferences();
    }

    private void assertNoDifferences() {
        assertThat(differences).isEmpty();
        assertThat(accepted).as("accepted of %d", cases).isBetween(cases / 10, cases * 9 / 10);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void compare(Layout layout, List<Placed> traits) throws Exception {
        GeneratedPki pki = new GeneratedPki(layout.length);
        boolean hasKeyIdentifiers = random.nextBoolean();
        pki.chain.forEach(each -> each.hasKeyIdentifiers = hasKeyIdentifiers);
        traits.forEach(each -> each.trait.change().accept(pki, pki.chain.get(each.level)));
        boolean hasCaList = pki.lists.stream().anyMatch(list -> list.issuer.level > 1);
        if (hasCaList && random.nextInt(4) > 0) { // without the client's own list, the others hardly matter
            pki.addList(pki.client().issuer());
        }
        List<X509Certificate> signed = new ArrayList<>();
        for (GeneratedPki.Certificate each : pki.chain) {
            signed.add(each.sign());
        }
        List<Object> lists = new ArrayList<>();
        for (GeneratedPki.Crl each : pki.lists) {
            lists.add(each.sign());
        }
        Collections.shuffle(lists, random);
        List<X509Certificate> sent = IntStream.concat(
                        IntStream.of(0), layout.sent.stream().mapToInt(level -> level))
                .mapToObj(signed::get)
                .toList();
        write("ca.pem", layout.trusted.stream().map(signed::get).toList());
        write("client.pem", sent.subList(0, 1));
        write("sent.pem", sent);
        write("crl.pem", lists);

        String expected = rejectionByOpenSsl(!lists.isEmpty());
        // Java itself applies the constraints of a CA that the client sends, and to more names than OpenSSL does.
        // OpenSSL, as Mosquitto configures it, ignores the lists for CAs.
        boolean mayBeStricter = traits.stream()
                .anyMatch(each -> each.trait.mayBeStricter()
                        || (each.level > 0 && !lists.isEmpty())
                        || (each.level > 0 && isNameConstraint(each.trait) && !layout.trusted.contains(each.level)));
        cases++;
        accepted += expected == null ? 1 : 0;
        for (boolean javaTls : List.of(false, true)) {
            String protocol = random.nextBoolean() ? TlsProfile.TLS_1_2 : TlsProfile.TLS_1_3;
            String actual = rejectionByListener(sent, !lists.isEmpty(), javaTls, protocol);
            if (actual == null ? expected != null : expected == null && !mayBeStricter) {
                differences.add("%n%s %s java=%s %s: openssl: %s; Covey: %s"
                        .formatted(traits, layout, javaTls, protocol, expected, actual));
            }
        }
    }

    private static boolean isNameConstraint(PkiTrait trait) {
        return trait.name().startsWith("permits") || trait.name().startsWith("excludes");
    }

    private void write(String file, List<?> parts) throws Exception {
        Files.writeString(directory.resolve(file), GeneratedPki.pem(parts));
    }

    private @Nullable String rejectionByListener(
            List<X509Certificate> sent, boolean hasLists, boolean javaTls, String protocol) throws Exception {
        ClientTrustManager trusted;
        try {
            trusted = ClientTrustManager.read(directory.resolve("ca.pem"));
            trusted = hasLists ? trusted.withRevocationLists(directory.resolve("crl.pem")) : trusted;
        } catch (CertificateException unusable) {
            return unusable.getMessage();
        }
        Throwable failure = new InMemoryHandshakes(trusted, sent, javaTls, protocol).connect();
        if (failure == null) {
            return trusted.revocation(sent.toArray(X509Certificate[]::new));
        }
        return String.valueOf(HandshakeFailure.of(failure));
    }

    /** A CA file needs no root, so a chain that reaches none is verified again as a partial chain. */
    private @Nullable String rejectionByOpenSsl(boolean hasLists) throws Exception {
        String rejection = rejectionByOpenSsl(hasLists, false);
        return rejection != null && NO_ROOT.matcher(rejection).find() ? rejectionByOpenSsl(hasLists, true) : rejection;
    }

    /** A list for a CA's certificate is optional, so of the errors for those only a revocation counts. */
    private @Nullable String rejectionByOpenSsl(boolean hasLists, boolean isPartial) throws Exception {
        String rejection = verify(isPartial, hasLists ? "-crl_check" : null);
        if (rejection == null && hasLists) {
            String ofAll = verify(isPartial, "-crl_check_all");
            return ofAll != null && ofAll.contains("certificate revoked") ? ofAll : null;
        }
        return rejection;
    }

    private @Nullable String verify(boolean isPartial, @Nullable String listOption) throws Exception {
        List<String> command = new ArrayList<>(
                List.of("openssl", "verify", "-purpose", "sslclient", "-trusted", "ca.pem", "-untrusted", "sent.pem"));
        if (isPartial) {
            command.add("-partial_chain");
        }
        if (listOption != null) {
            command.addAll(List.of(listOption, "-CRLfile", "crl.pem"));
        }
        command.add("client.pem");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        return process.waitFor() == 0 ? null : output.replace('\n', ' ');
    }
}
