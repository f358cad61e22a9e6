package io.covey.wire.tls;

import static io.covey.wire.tls.GeneratedPki.days;

import io.covey.wire.tls.GeneratedPki.Certificate;
import io.covey.wire.tls.GeneratedPki.Crl;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.misc.MiscObjectIdentifiers;
import org.bouncycastle.asn1.misc.NetscapeCertType;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLDistPoint;
import org.bouncycastle.asn1.x509.DistributionPoint;
import org.bouncycastle.asn1.x509.DistributionPointName;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.Extensions;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.IssuingDistributionPoint;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.OtherName;
import org.bouncycastle.asn1.x509.ReasonFlags;
import org.jspecify.annotations.Nullable;

/**
 * A property that a generated certificate, or the revocation lists of its issuer, can have. Whether it is a fault often
 * depends on the position in the chain; OpenSSL decides.
 *
 * @param mayBeStricter whether Covey may reject a chain with this property that OpenSSL accepts
 */
record PkiTrait(String name, boolean mayBeStricter, BiConsumer<GeneratedPki, Certificate> change) {
    private static final ASN1ObjectIdentifier UNKNOWN = new ASN1ObjectIdentifier("1.3.6.1.4.1.99999.1");
    private static final ReasonFlags KEY_COMPROMISE = new ReasonFlags(ReasonFlags.keyCompromise);

    /** Covey rejects these spellings under any constraint of their type, because they could evade an exclusion. */
    private static final Pattern UNUSUAL_NAME = Pattern.compile("^A@|^::ffff:|//a@|\\.$");

    static List<PkiTrait> ofCertificates() {
        List<PkiTrait> all = new ArrayList<>(List.of(
                of("ordinary", it -> {}),
                of("expired", it -> it.notAfter = days(-1)),
                of("not yet valid", it -> it.notBefore = days(1)),
                of("forged signature", it -> it.isForged = true).stricter(),
                of("version 1", it -> it.isVersion1 = true),
                of("subject of its issuer", it -> it.subject = it.issuer().subject)
                        .stricter(),
                of("no basic constraints", it -> it.extensions.remove(Extension.basicConstraints))
                        .stricter(),
                with("CA:FALSE", Extension.basicConstraints, true, new BasicConstraints(false)),
                with("pathlen 0", Extension.basicConstraints, true, new BasicConstraints(0)),
                with("pathlen 1", Extension.basicConstraints, true, new BasicConstraints(1)),
                with("digitalSignature", Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature)),
                with("keyEncipherment", Extension.keyUsage, true, new KeyUsage(KeyUsage.keyEncipherment)),
                with("keyCertSign", Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign)),
                with("CA usages", Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign)),
                purpose("clientAuth", KeyPurposeId.id_kp_clientAuth),
                purpose("serverAuth", KeyPurposeId.id_kp_serverAuth),
                purpose("anyExtendedKeyUsage", KeyPurposeId.anyExtendedKeyUsage),
                with(
                        "Netscape server",
                        MiscObjectIdentifiers.netscapeCertType,
                        false,
                        new NetscapeCertType(NetscapeCertType.sslServer)),
                with("unknown extension", UNKNOWN, false, DERNull.INSTANCE),
                with("unknown critical extension", UNKNOWN, true, DERNull.INSTANCE),
                with(
                        "critical issuerAltName",
                        Extension.issuerAlternativeName,
                        true,
                        new GeneralNames(dns("plant.example"))),
                with(
                                "proxy certificate",
                                new ASN1ObjectIdentifier("1.3.6.1.5.5.7.1.14"),
                                false,
                                new DERSequence(new DERSequence(new ASN1ObjectIdentifier("1.3.6.1.5.5.7.21.1"))))
                        .stricter(),
                with(
                                "other authority key",
                                Extension.authorityKeyIdentifier,
                                false,
                                new AuthorityKeyIdentifier(new byte[20]))
                        .stricter(),
                of(
                                "other authority serial",
                                it -> it.set(
                                        Extension.authorityKeyIdentifier,
                                        false,
                                        new AuthorityKeyIdentifier(
                                                new GeneralNames(new GeneralName(
                                                        it.issuer().issuer().subject)),
                                                BigInteger.TEN)))
                        .stricter()));
        for (ASN1ObjectIdentifier id : List.of(
                Extension.basicConstraints,
                Extension.keyUsage,
                Extension.extendedKeyUsage,
                Extension.subjectAlternativeName,
                Extension.subjectKeyIdentifier,
                Extension.authorityKeyIdentifier,
                Extension.nameConstraints,
                Extension.cRLDistributionPoints,
                MiscObjectIdentifiers.netscapeCertType)) {
            all.add(with("malformed " + id, id, false, new ASN1Integer(1)).stricter());
        }
        return all;
    }

    /** Returns each pair of a name constraint and a client name of its type, as a permitted and an excluded subtree. */
    static List<PkiTrait> ofNameConstraints() {
        Map<String, Consumer<Certificate>> hosts = alternatives(
                GeneralName.dNSName,
                "plant.example",
                "A.Plant.example",
                "a.otherplant.example",
                "a.plant.example.",
                "*.plant.example",
                "office.example");
        hosts.putAll(subjects("CN=sensor-7", "CN=a.plant.example", "CN=a.office.example"));
        Map<String, Consumer<Certificate>> emails = alternatives(
                GeneralName.rfc822Name,
                "a@plant.example",
                "A@plant.example",
                "a@x.plant.example",
                "plant.example",
                "a@plant.example.");
        emails.putAll(subjects("CN=a,E=a@plant.example", "CN=a,E=a@office.example"));
        GeneralName principal =
                new GeneralName(GeneralName.otherName, new OtherName(UNKNOWN, new DERUTF8String("a@plant.example")));
        List<PkiTrait> all = new ArrayList<>();
        for (String base : List.of("plant.example", ".plant.example")) {
            constrain(all, dns(base), hosts);
            constrain(all, new GeneralName(GeneralName.rfc822Name, base), emails);
            constrain(
                    all,
                    new GeneralName(GeneralName.uniformResourceIdentifier, base),
                    alternatives(
                            GeneralName.uniformResourceIdentifier,
                            "spiffe://plant.example/a",
                            "spiffe://a.plant.example:1/a",
                            "spiffe://office.example/plant.example",
                            "spiffe://a@plant.example/",
                            "urn:plant.example"));
        }
        constrain(all, new GeneralName(GeneralName.rfc822Name, "a@plant.example"), emails);
        constrain(
                all,
                new GeneralName(GeneralName.iPAddress, "10.0.0.0/8"),
                alternatives(GeneralName.iPAddress, "10.1.2.3", "11.1.2.3", "::1", "::ffff:10.1.2.3"));
        constrain(
                all,
                new GeneralName(new X500Name("O=Plant")),
                subjects("O=Plant,CN=a", "O=PLANT,CN=a", "O=Office,CN=a", "CN=a,O=Plant", "O=Office,O=Plant,CN=a"));
        constrain(all, principal, Map.of("otherName", it -> alternative(it, principal)));
        return all;
    }

    private static void constrain(List<PkiTrait> all, GeneralName base, Map<String, Consumer<Certificate>> names) {
        GeneralSubtree[] subtree = {new GeneralSubtree(base)};
        names.forEach((name, naming) -> {
            for (boolean permits : List.of(true, false)) {
                NameConstraints constraints = new NameConstraints(permits ? subtree : null, permits ? null : subtree);
                all.add(new PkiTrait(
                        (permits ? "permits " : "excludes ") + base + " for " + name,
                        UNUSUAL_NAME.matcher(name).find(),
                        (pki, it) -> {
                            naming.accept(pki.client());
                            it.set(Extension.nameConstraints, true, constraints);
                        }));
            }
        });
    }

    private static Map<String, Consumer<Certificate>> alternatives(int type, String... names) {
        Map<String, Consumer<Certificate>> all = new TreeMap<>();
        Arrays.stream(names).forEach(name -> all.put(name, it -> alternative(it, new GeneralName(type, name))));
        return all;
    }

    private static void alternative(Certificate certificate, GeneralName name) {
        certificate.set(Extension.subjectAlternativeName, false, new GeneralNames(name));
    }

    private static Map<String, Consumer<Certificate>> subjects(String... names) {
        Map<String, Consumer<Certificate>> all = new TreeMap<>();
        Arrays.stream(names).forEach(name -> all.put(name, it -> it.subject = new X500Name(name)));
        return all;
    }

    /** Returns the traits that give a certificate's issuer its revocation lists. */
    static List<PkiTrait> ofLists() {
        List<PkiTrait> all = new ArrayList<>();
        Map<String, BiConsumer<Crl, Certificate>> kinds = new TreeMap<>();
        kinds.put("complete", (list, it) -> {});
        kinds.put("expired", (list, it) -> list.valid(-9, -1));
        kinds.put("future", (list, it) -> list.valid(1, 9));
        kinds.put("endless", (list, it) -> list.nextUpdate = null);
        kinds.put("forged", (list, it) -> list.isForged = true);
        kinds.put("delta", (list, it) -> list.set(Extension.deltaCRLIndicator, true, new ASN1Integer(1)));
        kinds.put("unknown critical extension", (list, it) -> list.set(UNKNOWN, true, DERNull.INSTANCE));
        kinds.put(
                "unknown critical entry extension",
                (list, it) -> list.entries.put(
                        BigInteger.ONE, new Extensions(GeneratedPki.extension(UNKNOWN, true, DERNull.INSTANCE))));
        kinds.put("other authority key", (list, it) -> {
            it.issuer().hasKeyIdentifiers = true;
            list.set(Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(new byte[20]));
        });
        kinds.put(
                "only users",
                (list, it) -> scope(list, new IssuingDistributionPoint(null, true, false, null, false, false)));
        kinds.put(
                "only CAs",
                (list, it) -> scope(list, new IssuingDistributionPoint(null, false, true, null, false, false)));
        kinds.put("only attributes", (list, it) -> scope(list, new IssuingDistributionPoint(null, false, true)));
        kinds.put("indirect", (list, it) -> scope(list, new IssuingDistributionPoint(null, true, false)));
        kinds.put(
                "only some reasons",
                (list, it) ->
                        scope(list, new IssuingDistributionPoint(null, false, false, KEY_COMPROMISE, false, false)));
        kinds.put("partition without distribution point", (list, it) -> partition(list, "1"));
        kinds.put("own partition", (list, it) -> pointTo(it, partition(list, "1"), null, null));
        kinds.put("other partition", (list, it) -> {
            partition(list, "2");
            pointTo(it, point("1"), null, null);
        });
        kinds.put("distribution point without partition", (list, it) -> pointTo(it, point("1"), null, null));
        kinds.put("distribution point with reasons", (list, it) -> pointTo(it, point("1"), KEY_COMPROMISE, null));
        kinds.put(
                "distribution point of another issuer",
                (list, it) -> pointTo(
                        it, partition(list, "1"), null, new GeneralNames(new GeneralName(new X500Name("CN=Other")))));
        kinds.forEach((name, kind) -> {
            all.add(new PkiTrait(
                    name + " list", name.equals("delta"), (pki, it) -> kind.accept(pki.addList(it.issuer()), it)));
            all.add(new PkiTrait(
                    "revoked in " + name + " list",
                    true,
                    (pki, it) -> kind.accept(pki.addList(it.issuer()).revoke(it), it)));
            all.add(new PkiTrait("revoked before a later " + name + " list", true, (pki, it) -> {
                pki.addList(it.issuer()).revoke(it).valid(-5, 5);
                kind.accept(pki.addList(it.issuer()), it);
            }));
            all.add(new PkiTrait("complete list before a later " + name + " list", true, (pki, it) -> {
                pki.addList(it.issuer()).valid(-5, 5);
                kind.accept(pki.addList(it.issuer()), it);
            }));
        });
        all.add(new PkiTrait("released from hold", false, (pki, it) -> {
            pki.addList(it.issuer()).revoke(it).valid(-9, -1);
            pki.addList(it.issuer());
        }));
        all.add(new PkiTrait("two partitions", false, (pki, it) -> {
            partition(pki.addList(it.issuer()), "2");
            pointTo(it, partition(pki.addList(it.issuer()).valid(-5, 5), "1"), null, null);
        }));
        all.add(new PkiTrait("revoked in the older partition", false, (pki, it) -> {
            partition(pki.addList(it.issuer()), "2");
            pointTo(it, partition(pki.addList(it.issuer()).revoke(it).valid(-5, 5), "1"), null, null);
        }));
        all.add(new PkiTrait("own partition expired", false, (pki, it) -> {
            partition(pki.addList(it.issuer()), "2");
            pointTo(it, partition(pki.addList(it.issuer()).valid(-5, -1), "1"), null, null);
        }));
        all.add(new PkiTrait(
                "only the list of the next CA",
                false,
                (pki, it) -> pki.addList(it.issuer().issuer())));
        return all;
    }

    private static void scope(Crl list, IssuingDistributionPoint scope) {
        list.set(Extension.issuingDistributionPoint, true, scope);
    }

    private static DistributionPointName point(String name) {
        return new DistributionPointName(new GeneralNames(
                new GeneralName(GeneralName.uniformResourceIdentifier, "http://pki.invalid/" + name + ".crl")));
    }

    private static DistributionPointName partition(Crl list, String name) {
        scope(list, new IssuingDistributionPoint(point(name), false, false));
        return point(name);
    }

    private static void pointTo(
            Certificate certificate,
            DistributionPointName name,
            @Nullable ReasonFlags reasons,
            @Nullable GeneralNames issuer) {
        certificate.set(Extension.cRLDistributionPoints, false, new CRLDistPoint(new DistributionPoint[] {
            new DistributionPoint(name, reasons, issuer)
        }));
    }

    private static GeneralName dns(String name) {
        return new GeneralName(GeneralName.dNSName, name);
    }

    private static PkiTrait of(String name, Consumer<Certificate> change) {
        return new PkiTrait(name, false, (pki, certificate) -> change.accept(certificate));
    }

    private static PkiTrait with(String name, ASN1ObjectIdentifier id, boolean critical, ASN1Encodable value) {
        return of(name, certificate -> certificate.set(id, critical, value));
    }

    private static PkiTrait purpose(String name, KeyPurposeId purpose) {
        return with(name, Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purpose));
    }

    private PkiTrait stricter() {
        return new PkiTrait(name, true, change);
    }
}
