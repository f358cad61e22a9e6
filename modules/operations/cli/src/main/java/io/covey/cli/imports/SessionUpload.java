package io.covey.cli.imports;

import io.covey.admin.table.ImportText;
import io.covey.api.SessionsApi;
import io.covey.api.SessionsApi.ImportedLine;
import io.covey.api.SessionsApi.SessionImport;
import io.covey.api.SessionsApi.SessionImportRequest;
import io.covey.api.SessionsApi.SessionTemplate;
import io.covey.api.SessionsApi.SessionsImported;
import io.covey.cli.rest.ManagementClient;
import io.covey.config.ConfigurationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Imports a file of sessions part by part, and adds up the results. */
public final class SessionUpload {
    private static final int ROWS_PER_PART = 25_000;
    private static final int LISTED_MAX = 1_000;

    private final ManagementClient client;
    private final SessionTemplate defaults;
    private final boolean dryRun;

    public SessionUpload(ManagementClient client, SessionTemplate defaults, boolean dryRun) {
        this.client = client;
        this.defaults = defaults;
        this.dryRun = dryRun;
    }

    /** Sends the file. Stops after a part with unconfirmed sessions, because each further one would time out too. */
    public SessionsImported send(ImportFile file) throws IOException, InterruptedException {
        SessionsImported total = new SessionsImported(0, 0, 0, 0, 0, List.of(), List.of(), dryRun);
        try (FileParts parts = new FileParts(file, ImportText::isSessionHeader, ROWS_PER_PART);
                ProgressBar progress = new ProgressBar(dryRun ? "checking" : "importing", file.lines())) {
            int sentLines = 0;
            while (parts.hasNext() && total.unconfirmed() == 0) {
                try {
                    FileParts.Part part = parts.next();
                    total = sum(total, sendPart(part), part, parts.hasNext());
                    sentLines = part.lastLine();
                } catch (ConfigurationException failed) {
                    if (dryRun || sentLines == 0) {
                        throw failed;
                    }
                    throw new ConfigurationException(
                            String.valueOf(failed.getMessage()).replace("; no session was created", "")
                                    + "; the import stopped at line " + (sentLines + 1) + ", after creating at least "
                                    + total.created() + " sessions; it is safe to run again");
                }
                progress.update(sentLines);
            }
        }
        return total;
    }

    private SessionsImported sendPart(FileParts.Part part) throws InterruptedException {
        try {
            return client.send(
                            SessionsApi.IMPORT,
                            new SessionImportRequest(dryRun, new SessionImport(part.text(), defaults)))
                    .value();
        } catch (ConfigurationException failed) {
            throw part.offset() == 0
                    ? failed
                    : new ConfigurationException(part.renumber(String.valueOf(failed.getMessage())));
        }
    }

    private SessionsImported sum(SessionsImported total, SessionsImported added, FileParts.Part part, boolean hasMore) {
        List<ImportedLine> lines = new ArrayList<>(total.lines());
        Map<String, Integer> listed = new HashMap<>();
        lines.forEach(line -> listed.merge(line.outcome(), 1, Integer::sum));
        for (ImportedLine line : added.lines()) {
            if (listed.merge(line.outcome(), 1, Integer::sum) <= LISTED_MAX) {
                lines.add(new ImportedLine(
                        line.line() + part.offset(), line.clientId(), line.outcome(), part.renumber(line.reason())));
            }
        }
        Set<String> warnings = new LinkedHashSet<>(total.warnings());
        added.warnings().forEach(warning -> warnings.add(part.renumber(warning)));
        if (added.unconfirmed() > 0 && hasMore) {
            warnings.add("the import stopped after line " + part.lastLine() + "; run it again");
        }
        return new SessionsImported(
                total.created() + added.created(),
                total.skipped() + added.skipped(),
                total.differing() + added.differing(),
                total.rejected() + added.rejected(),
                total.unconfirmed() + added.unconfirmed(),
                lines,
                List.copyOf(warnings),
                dryRun);
    }
}
