package io.covey.cli.imports;

import io.covey.admin.UserFile;
import io.covey.admin.table.UserTable;
import io.covey.api.ChangeStatus;
import io.covey.api.UsersApi;
import io.covey.api.UsersApi.ImportTally;
import io.covey.api.UsersApi.UserImport;
import io.covey.api.UsersApi.UserImportRequest;
import io.covey.api.UsersApi.UsersImported;
import io.covey.api.confirm.Confirmation;
import io.covey.cli.rest.ManagementClient;
import io.covey.cli.terminal.Terminal;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Imports a file of users. A large one is sent part by part, after a dry run has shown that all parts are valid. */
public final class UserUpload {
    private static final int LISTED_MAX = 1_000;
    private static final int WARNINGS_MAX = 40;

    /** Enough requests for a node to compare the 10,000 passwords of one part with bcrypt hashes. */
    private static final int ATTEMPTS_MAX = 30;

    private static final String NOT_IMPORTED = "; no user was imported";
    private static final String MORE_WARNINGS = "more warnings are not shown";

    private final ManagementClient client;
    private final ImportFile file;
    private final Function<String, UserImport> body;
    private final boolean withNewMessages;

    /** Creates the upload of a file, for which {@code body} wraps the text of each request. */
    public UserUpload(
            ManagementClient client, ImportFile file, Function<String, UserImport> body, boolean withNewMessages) {
        this.withNewMessages = withNewMessages;
        this.client = client;
        this.file = file;
        this.body = body;
    }

    /** Sends the file. Pruning needs all of it in one request. */
    public UsersImported send(Confirmation confirmation, boolean prune) throws IOException, InterruptedException {
        boolean isSmall = file.lines() <= UserFile.PASSWORDS_MAX && file.chars() <= FileParts.CHARS_MAX;
        if (prune || isSmall || !UserFile.isSplittable(file.head())) {
            return request(file.text(), confirmation, prune);
        }
        LongStream.Builder names = LongStream.builder();
        UsersImported checked = sendParts(true, text -> UserFile.namesIn(text).forEach(name -> names.add(hash(name))));
        requireDistinct(names.build().toArray());
        return confirmation.dryRun() ? checked : sendParts(false, text -> {});
    }

    private FileParts parts() throws IOException {
        return new FileParts(file, UserTable::isHeader, UserFile.PASSWORDS_MAX);
    }

    private UsersImported request(String text, Confirmation confirmation, boolean prune) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return client.send(
                                UsersApi.IMPORT,
                                new UserImportRequest(confirmation, prune, withNewMessages, body.apply(text)))
                        .value();
            } catch (ConfigurationException failed) {
                if (attempt == ATTEMPTS_MAX
                        || !String.valueOf(failed.getMessage()).contains(UserFile.STILL_COMPARING)) {
                    throw failed;
                }
            }
        }
    }

    private UsersImported sendParts(boolean dryRun, Consumer<String> accepted)
            throws IOException, InterruptedException {
        ImportTally none = new ImportTally(0, 0, 0, 0);
        UsersImported total =
                new UsersImported(0, none, none, List.of(), dryRun, null, ChangeStatus.ofDryRun(List.of()));
        try (FileParts parts = parts();
                ProgressBar progress = new ProgressBar(dryRun ? "checking" : "importing", file.lines())) {
            while (parts.hasNext()) {
                FileParts.Part part = parts.next();
                try {
                    total = sum(total, request(part.text(), new Confirmation(dryRun, null), false), part);
                } catch (ConfigurationException failed) {
                    String cause = part.renumber(String.valueOf(failed.getMessage()));
                    throw new ConfigurationException(
                            dryRun
                                    ? cause
                                    : cause.replace(NOT_IMPORTED, "") + "; the import stopped in lines "
                                            + part.firstLine() + " to " + part.lastLine()
                                            + ", which may be partly stored, in addition to the " + total.imported()
                                            + " users before them; it is safe to run again");
                }
                accepted.accept(part.text());
                progress.update(part.lastLine());
            }
        }
        return total;
    }

    private static long hash(String name) {
        return name.chars().asLongStream().reduce(0, (hash, c) -> (hash + c) * 0x9E3779B97F4A7C15L);
    }

    /** Rejects a user that two parts define. Only names with equal hashes are compared, to save memory. */
    private void requireDistinct(long[] hashes) throws IOException {
        Arrays.sort(hashes);
        Set<Long> suspects = new HashSet<>();
        for (int i = 1; i < hashes.length && suspects.size() < LISTED_MAX; i++) {
            if (hashes[i] == hashes[i - 1]) {
                suspects.add(hashes[i]);
            }
        }
        Set<String> seen = new HashSet<>();
        try (FileParts parts = parts()) {
            while (!suspects.isEmpty() && parts.hasNext()) {
                for (String name : UserFile.namesIn(parts.next().text())) {
                    if (suspects.contains(hash(name)) && !seen.add(name)) {
                        throw new ConfigurationException(
                                "duplicate user '" + Terminal.printable(name) + "'" + NOT_IMPORTED);
                    }
                }
            }
        }
    }

    /** Adds the result of a part. A node that has applied it has also applied the earlier ones. */
    private static UsersImported sum(UsersImported total, UsersImported added, FileParts.Part part) {
        ChangeStatus status = added.status();
        Set<String> warnings = new LinkedHashSet<>(total.status().warnings());
        status.warnings()
                .forEach(warning ->
                        warnings.add(warnings.size() < WARNINGS_MAX ? part.renumber(warning) : MORE_WARNINGS));
        ImportTally users = new ImportTally(
                total.users().created() + added.users().created(),
                total.users().changed() + added.users().changed(),
                total.users().unchanged() + added.users().unchanged(),
                0);
        return new UsersImported(
                total.imported() + added.imported(),
                users,
                total.roles(),
                Stream.concat(total.changes().stream(), added.changes().stream())
                        .limit(LISTED_MAX)
                        .toList(),
                total.dryRun(),
                null,
                new ChangeStatus(status.stored(), status.missing(), status.failed(), List.copyOf(warnings)));
    }
}
