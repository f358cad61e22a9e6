package io.covey.auth.password;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.covey.auth.hash.PasswordHash;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordFileTest {
    /** The hash of "secret" by crypt(3) of libxcrypt. htpasswd -B writes the same form. */
    private static final String FOREIGN = "$2y$05$eRgrOkpD2kDrgzl67BGJzutBPk.PNUUtqMGCFFK8b0Y.vHR6jxQ4S";

    private static final int CHEAP = 4;

    @TempDir
    Path directory;

    @Test
    void usersAreKeptWithTheirHashesOnly() throws Exception {
        Path path = directory.resolve("passwords");

        PasswordFile.empty().with("anna", bytes("secret"), CHEAP).write(path);

        assertThat(Files.readString(path)).startsWith("anna:$2b$04$").doesNotContain("secret");
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        PasswordFile read = PasswordFile.read(path);
        assertThat(PasswordHash.matches(bytes("secret"), read.hashOf("anna"))).isTrue();
        assertThat(PasswordHash.matches(bytes("Secret"), read.hashOf("anna"))).isFalse();
    }

    @Test
    void aChangedUserKeepsItsLineAndCommentsAndPermissionsStay() throws Exception {
        Path path = directory.resolve("passwords");
        Files.write(path, List.of("# sensors", "anna:" + FOREIGN, "", "ben:" + FOREIGN));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r-----"));

        PasswordFile.read(path).with("anna", bytes("new"), CHEAP).write(path);

        List<String> lines = Files.readAllLines(path);
        assertThat(lines.get(0)).isEqualTo("# sensors");
        assertThat(lines.get(1)).startsWith("anna:$2b$04$");
        assertThat(lines.subList(2, 4)).containsExactly("", "ben:" + FOREIGN);
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        try (var files = Files.list(directory)) {
            assertThat(files).containsExactly(path);
        }
    }

    /** Root changes a node's file. If the new file belonged to root, the node could not read it. */
    @Test
    void aChangedFileKeepsItsOwnerAndGroup() throws Exception {
        Path path = directory.resolve("passwords");
        Files.write(path, List.of("anna:" + FOREIGN));
        var principals = path.getFileSystem().getUserPrincipalLookupService();
        PosixFileAttributeView rights = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        try {
            rights.setGroup(principals.lookupPrincipalByGroupName("daemon"));
            rights.setOwner(principals.lookupPrincipalByName("daemon"));
        } catch (IOException notAllowed) {
            assumeThat(notAllowed).as("only root may give files to others").isNull();
        }

        PasswordFile.read(path).with("ben", bytes("new"), CHEAP).write(path);

        PosixFileAttributes kept = Files.readAttributes(path, PosixFileAttributes.class);
        assertThat(kept.owner().getName()).isEqualTo("daemon");
        assertThat(kept.group().getName()).isEqualTo("daemon");
        assertThat(PasswordFile.read(path).users()).isEqualTo(2);
    }

    @Test
    @Tag("slow")
    void whatHasNoEndIsNotReadToItsEnd() {
        Path endless = Path.of("/dev/zero");
        assumeThat(endless).exists();

        assertThatThrownBy(() -> PasswordFile.read(endless))
                .hasMessage("cannot read the password file /dev/zero: it is larger than " + PasswordFile.BYTES_MAX
                        + " bytes");
        assertThatThrownBy(() -> PasswordFile.read(directory)).hasMessageContaining(": it is a directory");
    }

    @Test
    void aFileThatIsNoTextIsRefused() throws Exception {
        Path path = Files.write(directory.resolve("binary"), new byte[] {(byte) 0xC3, 0x28});

        assertThatThrownBy(() -> PasswordFile.read(path))
                .hasMessageEndingWith(": line 1 is not UTF-8 text; save the file as UTF-8");
    }

    /** Editors of several systems have saved the file. A byte-order mark must not become part of the first user's name. */
    @Test
    void everyFormGivesTheSameUsers() throws Exception {
        Path path = directory.resolve("passwords");
        String clean = "müller:" + FOREIGN + "\n# sensors\n\nben:" + FOREIGN + "\n";
        for (String text : List.of(
                clean,
                "\uFEFF" + clean,
                clean.replace("\n", "\r\n"),
                clean.replace("\n", "\r"),
                clean.replace("\n", " \t\n"),
                clean.replace("\n", "\u00A0\n"),
                "\u00A0" + clean.replace(":", ": "),
                clean.strip())) {
            PasswordFile read = PasswordFile.read(Files.writeString(path, text));
            assertThat(read.users()).isEqualTo(2);
            assertThat(read.hashOf("müller")).isEqualTo(FOREIGN);
            assertThat(read.hashOf("ben")).isEqualTo(FOREIGN);
        }
        PasswordFile.change(path, users -> users.without("müller"));
        assertThat(Files.readString(path)).isEqualTo("# sensors\n\nben:" + FOREIGN + "\n");
    }

    @Test
    void whoeverChangesTheSameFileMeanwhileIsWaitedFor() throws Exception {
        Path path = directory.resolve("passwords");
        List<CompletableFuture<Void>> changes = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            String user = "user" + i;
            changes.add(CompletableFuture.runAsync(() -> {
                try {
                    PasswordFile.change(path, users -> users.with(user, bytes("x"), CHEAP));
                } catch (PasswordFileException e) {
                    throw new IllegalStateException(e);
                }
            }));
        }
        CompletableFuture.allOf(changes.toArray(CompletableFuture[]::new)).get(30, TimeUnit.SECONDS);

        assertThat(PasswordFile.read(path).users()).isEqualTo(8);
        try (var files = Files.list(directory)) {
            assertThat(files).containsExactly(path);
        }
    }

    /** Root creates a file in the directory of a node that runs as another user. */
    @Test
    void aNewFileBelongsToTheOwnerOfItsDirectory() throws Exception {
        try {
            var principals = directory.getFileSystem().getUserPrincipalLookupService();
            Files.setOwner(directory, principals.lookupPrincipalByName("daemon"));
        } catch (IOException notAllowed) {
            assumeThat(notAllowed).as("only root may give files to others").isNull();
        }
        Path path = directory.resolve("passwords");

        PasswordFile.empty().with("anna", bytes("x"), CHEAP).write(path);

        assertThat(Files.getOwner(path).getName()).isEqualTo("daemon");
        assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void aDirectoryThatIsMissingIsNamed() {
        Path path = directory.resolve("none/passwords");

        assertThatThrownBy(() -> PasswordFile.empty().write(path))
                .hasMessage("cannot write the password file " + path + ": there is no directory " + path.getParent());
    }

    @Test
    void aDeletedUserIsGone() throws Exception {
        PasswordFile file = PasswordFile.parse(List.of("anna:" + FOREIGN, "ben:" + FOREIGN), "test");

        assertThat(file.without("anna").users()).isEqualTo(1);
        assertThat(file.without("anna").has("anna")).isFalse();
        assertThat(file.without("nobody").users()).isEqualTo(2);
    }

    @Test
    void hashesOfOtherToolsAreTaken() throws Exception {
        PasswordFile file = PasswordFile.parse(List.of("anna:" + FOREIGN), "test");

        assertThat(PasswordHash.matches(bytes("secret"), file.hashOf("anna"))).isTrue();
        assertThat(PasswordHash.matches(bytes("secres"), file.hashOf("anna"))).isFalse();
        assertThat(PasswordHash.cost(FOREIGN)).isEqualTo(5);
    }

    @Test
    void aMistakeIsToldWithItsLineAndWithoutTheHash() {
        assertThatThrownBy(() -> PasswordFile.parse(List.of("", "no colon"), "file"))
                .hasMessage("file line 2: not of the form user:hash");
        assertThatThrownBy(() -> PasswordFile.parse(List.of("anna:plain"), "file"))
                .hasMessageStartingWith("file line 1: ")
                .hasMessageNotContaining("plain");
        assertThatThrownBy(() -> PasswordFile.parse(List.of("a:" + FOREIGN, "a:" + FOREIGN), "file"))
                .hasMessage("file line 2: duplicate user; first defined in line 1");
        assertThatThrownBy(() -> PasswordFile.parse(List.of("a:" + FOREIGN.replace("$05$", "$31$")), "file"))
                .hasMessageContaining("cost 14 or less");
        assertThatThrownBy(() -> PasswordFile.read(directory.resolve("none")))
                .hasMessage("cannot read the password file " + directory.resolve("none") + ": no such file");
    }

    @Test
    void namesAndPasswordsThatCannotBeStoredAreRefused() {
        for (String user : List.of("", ":a", "#a", " a", "a\u00A0", "a\nb", "m\uFFFD\uFFFDller")) {
            assertThatThrownBy(() -> PasswordFile.empty().with(user, bytes("x"), CHEAP))
                    .isInstanceOf(PasswordFileException.class);
        }
        assertThatThrownBy(() -> PasswordFile.empty().with("a", new byte[65_536], CHEAP))
                .hasMessageContaining("1 to 65535 bytes");
        assertThatThrownBy(() -> PasswordFile.empty().with("a", new byte[0], CHEAP))
                .isInstanceOf(PasswordFileException.class);
    }

    /** bcrypt ignores all bytes after the 72nd, so a longer password would be equal to its beginning. */
    @Test
    void aPasswordThatIsTooLongMatchesNothing() {
        byte[] longest = bytes("a".repeat(72));
        String hash = PasswordHash.of(longest, CHEAP);

        assertThat(PasswordHash.matches(longest, hash)).isTrue();
        assertThat(PasswordHash.matches(bytes("a".repeat(73)), hash)).isFalse();
        assertThat(PasswordHash.matches(new byte[0], hash)).isFalse();
    }

    @Test
    void passwordsAreBytesNotTexts() {
        byte[] binary = {(byte) 0xFF, 0, (byte) 0xFE};
        String hash = PasswordHash.of(binary, CHEAP);

        assertThat(PasswordHash.matches(binary, hash)).isTrue();
        assertThat(PasswordHash.matches(new byte[] {(byte) 0xFF, 0, (byte) 0xFD}, hash))
                .isFalse();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
