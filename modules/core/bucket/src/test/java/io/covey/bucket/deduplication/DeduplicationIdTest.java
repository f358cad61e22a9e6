package io.covey.bucket.deduplication;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.covey.bucket.command.DeduplicationId;
import io.covey.bucket.numbering.Derivation;
import io.covey.bucket.numbering.Issuer;
import io.covey.bucket.numbering.TimeScale;
import io.covey.bucket.tenant.SharedBacklog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The literals in this class are those of Covey 0.5. Stored records and other nodes depend on them. */
class DeduplicationIdTest {
    private static final long TIMED = TimeScale.PUBLISH.numberAt(1);

    private static final Map<Issuer, String> ISSUED = Map.ofEntries(
            entry(Issuer.CLIENT, "c:7"),
            entry(Issuer.MESSAGE_ID, "i:7"),
            entry(Issuer.LOCK, "a:7"),
            entry(Issuer.OUTBOX, "o:7"),
            entry(Issuer.RECEIPT, "e:r7"),
            entry(Issuer.EVENT, "e:7"),
            entry(Issuer.KAFKA, "k:7"),
            entry(Issuer.REPUBLISHED_KAFKA, "r:k:7"),
            entry(Issuer.DEFERRED, "r:$sink/$tenant:7"),
            entry(Issuer.REPUBLISH, "r:7"),
            entry(Issuer.QUEUE, "q:7"),
            entry(Issuer.GROUP_UPDATE, "g:7"),
            entry(Issuer.GROUP_SIZE, "p:7"),
            entry(Issuer.DEFERRAL_FENCE, "d#7"),
            entry(Issuer.NONE, "7"));

    private static final Map<Derivation, String> DERIVED = Map.ofEntries(
            Map.entry(Derivation.SINK, "so:7"),
            Map.entry(Derivation.CHOSEN_DIRECT, "d=o:7"),
            Map.entry(Derivation.CHOSEN_DEFERRED, "d>o:7"),
            Map.entry(Derivation.REJECTED_FOR_DEFERRAL, "d-o:7"),
            Map.entry(Derivation.QUEUED_AS_DEFERRED, "d+o:7"),
            Map.entry(Derivation.CHOSEN_INVALID, "v=o:7"),
            Map.entry(Derivation.CHOSEN_DENIED, "v~o:7"),
            Map.entry(Derivation.STORED_AS_INVALID, "v+o:7"),
            Map.entry(Derivation.REJECTION, "o:7!"),
            Map.entry(Derivation.LOSS, "o:7?"),
            Map.entry(Derivation.DEAD_LETTER, "o:7/dead-letters"));

    @Test
    void everyIssuerKeepsItsPrefix() {
        for (Issuer issuer : Issuer.values()) {
            assertThat(issuer.source("7")).isEqualTo(issuer.source(7)).isEqualTo(ISSUED.get(issuer));
            assertThat(Issuer.at(issuer.source(7), 0)).isEqualTo(issuer);
            assertThat(Issuer.ignoringSink("s" + issuer.source(7))).isEqualTo(issuer);
        }
        assertThat(Issuer.GROUP_SIZE.source(7, "$share/g/t")).isEqualTo("p:7$share/g/t");
        assertThat(Issuer.at(Issuer.REPUBLISH.source(SharedBacklog.deferredQueue("acme")), 0))
                .isEqualTo(Issuer.DEFERRED);
    }

    @Test
    void everyDerivationKeepsItsAffix() {
        for (Derivation derivation : Derivation.values()) {
            assertThat(derivation.of("o:7")).isEqualTo(DERIVED.get(derivation));
        }
        assertThat(Derivation.withFormerCount(12, "o:7")).isEqualTo("m12:o:7");
    }

    @Test
    void factoriesKeepTheirIds() {
        assertThat(DeduplicationId.ofClient("x", 1, 3, 2)).isEqualTo(new DeduplicationId("c:x", 1, 3, 2));
        assertThat(DeduplicationId.ofMessageId(7, 3, 2)).isEqualTo(new DeduplicationId("i:7", 0, 3, 2));
        assertThat(DeduplicationId.ofLock(5)).isEqualTo(new DeduplicationId("a:", 5, 1, 1));
        assertThat(DeduplicationId.ofOutbox(7, 3, 2).rejection()).isEqualTo(new DeduplicationId("o:7!", 0, 3, 2));
        assertThat(DeduplicationId.ofEvent(7, 9, 3)).isEqualTo(new DeduplicationId("e:7", 9, 3, 3));
        assertThat(DeduplicationId.ofReceipts(7, 9, 3)).isEqualTo(new DeduplicationId("e:r7", 9, 3, 3));
    }

    @Test
    void timeScalesKeepTheirNumbers() {
        long millis = 1_800_000_000_123L;

        assertThat(Stream.of(TimeScale.values()).map(scale -> scale.numberAt(millis)))
                .containsExactly(millis * 16, millis * 128, (1L << 48) + millis * 256, millis << 16);
        assertThat(TimeScale.MESSAGE_ID.millisOf(millis * 128 + 127)).isEqualTo(millis);
        assertThat(DeduplicationId.isTimed(1L << 48)).isTrue();
        assertThat(DeduplicationId.isTimed((1L << 48) - 1)).isFalse();
    }

    /** Replaying a log depends on these results, also where a derived prefix hides the issuer. */
    @Test
    void sourcesKeepTheirClassification() {
        for (String derived : List.of("", "s", "d=", "d>", "d-", "d+", "sd+", "m3:")) {
            for (String issued : ISSUED.values()) {
                String source = derived + issued;
                DeduplicationId id = new DeduplicationId(source, 1, TIMED, 1);
                Issuer issuer = DeduplicationId.issuerOf(id);

                assertThat(issuer.isOutbox()).as(source).isEqualTo(source.matches("[oe]:.*"));
                assertThat(issuer.mayStemFromEvent()).as(source).isEqualTo(source.matches("[er]:.*"));
                assertThat(Issuer.ignoringSink(source).isEvent()).as(source).isEqualTo(source.matches("s?e:.*"));
                assertThat(Issuer.ignoringSink(source).isRepublished())
                        .as(source)
                        .isEqualTo(source.matches("s?r:.*"));
                assertThat(id.isOrderedAcrossSessions()).as(source).isEqualTo(source.matches("s?(d[=>+-])?c:.*"));
            }
        }
    }

    /** Returns all names that consist of two affixes or separators. */
    private static List<String> hostileNames() {
        List<String> affixes = new ArrayList<>(List.of("x", "m3:", ":", "\n", "\n$share/g/t", "\u00e9"));
        Stream.of(Issuer.values()).forEach(issuer -> affixes.add(issuer.source("")));
        Stream.of(Derivation.values()).forEach(derivation -> affixes.add(derivation.of("")));
        return affixes.stream()
                .flatMap(first -> affixes.stream().map(second -> first + second))
                .distinct()
                .toList();
    }

    @Test
    void aClientIdCannotPassForAnotherIssuerOrAnotherClient() {
        List<String> records = new ArrayList<>();
        for (String name : hostileNames()) {
            DeduplicationId id = DeduplicationId.ofClient(name, 1, TIMED, 1);
            assertThat(DeduplicationId.issuerOf(id)).as(name).isEqualTo(Issuer.CLIENT);
            assertThat(Issuer.ignoringSink(Derivation.SINK.of(id.source()))).isEqualTo(Issuer.CLIENT);

            List<DeduplicationId> ids = new ArrayList<>(List.of(id));
            Derivation.DEFERRALS.forEach(deferral -> ids.add(id.derive(deferral)));
            List.copyOf(ids).forEach(each -> ids.add(each.derive(Derivation.SINK)));
            for (DeduplicationId each : ids) {
                String former = Derivation.withFormerCount(12, each.source());
                assertThat(each.isOrderedAcrossSessions()).as(each.source()).isTrue();
                assertThat(each.isOfLock()).isFalse();
                assertThat(Derivation.formerCount(each.source())).isZero();
                assertThat(Derivation.formerCount(former)).isEqualTo(12);
                assertThat(Derivation.withoutFormerCount(former)).isEqualTo(each.source());
                records.addAll(List.of(each.source(), former));
            }
        }
        assertThat(Set.copyOf(records)).hasSameSizeAs(records);
    }

    @Test
    void aFilterCannotPassForAnotherIssuerOrAnotherGroup() {
        List<String> records = new ArrayList<>();
        for (String name : hostileNames()) {
            for (Issuer issuer : List.of(Issuer.GROUP_UPDATE, Issuer.GROUP_SIZE)) {
                for (int part : new int[] {0, 1, 11}) {
                    String source = issuer.source(part, "$share/g/" + name);
                    assertThat(Issuer.ignoringSink(source)).as(source).isEqualTo(issuer);
                    records.add(source);
                }
            }
            for (String other : List.of("", "\n$share/g/t")) {
                records.add(Derivation.forGroup(Issuer.CLIENT.source("a" + other), "$share/g/t" + name));
            }
        }
        assertThat(Set.copyOf(records)).hasSameSizeAs(records);
    }
}
