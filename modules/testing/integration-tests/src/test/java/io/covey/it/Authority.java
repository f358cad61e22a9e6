package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An authority whose certificates OpenSSL makes, as operators do. Its files are in one directory: {@code ca.crt}, and {@code NAME.crt} and {@code NAME.key} for each certificate. */
public final class Authority {
    private static final List<String> NEW_KEY =
            List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes");

    private final Path directory;

    public Authority(Path directory) throws IOException, InterruptedException {
        this.directory = directory;
        ExternalTools.require("openssl");
        Files.writeString(directory.resolve("index.txt"), "");
        Files.writeString(directory.resolve("ca.cnf"), """
                [ca]
                default_ca = covey
                [covey]
                database = %1$s/index.txt
                default_md = sha256
                """.formatted(directory));
        List<String> request = new ArrayList<>(List.of("req", "-x509", "-days", "9", "-subj", "/CN=Authority"));
        request.addAll(NEW_KEY);
        request.addAll(List.of("-keyout", file("ca.key"), "-out", file("ca.crt")));
        openssl(request);
    }

    /** The path of one of the files. */
    public String file(String name) {
        return directory.resolve(name).toString();
    }

    /**
     * Makes a key and a certificate for it.
     *
     * @param subject as OpenSSL takes it, such as {@code /CN=sensor-7}
     * @param alternativeName such as {@code DNS:localhost}
     */
    public void sign(String name, String subject, String alternativeName) throws IOException, InterruptedException {
        sign(name, subject, alternativeName, NEW_KEY);
    }

    /** The same with a key of type Ed25519, for localhost. */
    void signEd25519(String name, String subject) throws IOException, InterruptedException {
        sign(name, subject, "DNS:localhost", List.of("-newkey", "ed25519", "-nodes"));
    }

    void signP521(String name, String subject) throws IOException, InterruptedException {
        sign(name, subject, "DNS:localhost", List.of("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-521", "-nodes"));
    }

    private void sign(String name, String subject, String alternativeName, List<String> newKey)
            throws IOException, InterruptedException {
        List<String> request =
                new ArrayList<>(List.of("req", "-subj", subject, "-addext", "subjectAltName=" + alternativeName));
        request.addAll(newKey);
        request.addAll(List.of("-keyout", file(name + ".key"), "-out", file(name + ".csr")));
        openssl(request);
        openssl(List.of(
                "x509",
                "-req",
                "-days",
                "9",
                "-copy_extensions",
                "copy",
                "-in",
                file(name + ".csr"),
                "-CA",
                file("ca.crt"),
                "-CAkey",
                file("ca.key"),
                "-CAcreateserial",
                "-out",
                file(name + ".crt")));
    }

    /** Revokes certificates, and writes the list {@code crl.pem} anew. */
    void revoke(String... names) throws IOException, InterruptedException {
        List<String> ca = List.of("ca", "-config", file("ca.cnf"), "-cert", file("ca.crt"), "-keyfile", file("ca.key"));
        for (String name : names) {
            List<String> revoke = new ArrayList<>(ca);
            revoke.addAll(List.of("-revoke", file(name + ".crt")));
            openssl(revoke);
        }
        List<String> list = new ArrayList<>(ca);
        list.addAll(List.of("-gencrl", "-crldays", "2", "-out", file("crl.pem")));
        openssl(list);
    }

    private static void openssl(List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("openssl"));
        command.addAll(arguments);
        run(command);
    }

    /** Runs a program that ends by itself, and returns what it prints. */
    public static String run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectInput(ProcessBuilder.Redirect.from(Path.of("/dev/null").toFile()))
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
        assertThat(process.exitValue()).as(said).isZero();
        return said;
    }
}
