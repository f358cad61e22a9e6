package io.covey.management.report;

import io.covey.api.binding.ApiJson;
import io.covey.api.health.HealthFinding;
import io.covey.config.Configuration;
import io.covey.observability.BuildInfo;
import io.covey.observability.Health;
import io.covey.redaction.SecretMask;
import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Collects one node's part of a bug report. It needs neither the event loops nor a worker pool, which may be what hangs.
 * Thread-safe.
 */
public final class NodeFiles {
    /** How long the files may take together. */
    static final int TIMEOUT_MILLIS = 5_000;

    private static final int FILE_CHARS_MAX = 2 << 20;

    /** Masking a short password, such as a common word, would reveal it by the places of the mask. */
    private static final int MASKED_LENGTH_MIN = 12;

    /** The JVM options whose values are numbers or flags. Others, such as system properties, may hold secrets. */
    private static final Pattern HARMLESS_OPTION =
            Pattern.compile("-X[a-z]+\\d+\\w?|-XX:[+-]\\w+|-XX:\\w+=[\\d.]+\\w?");

    private final Supplier<Configuration> configuration;
    private final Map<String, Callable<String>> sources = new LinkedHashMap<>();

    /** The last task of each file. One that hangs is reused, so that repeated requests do not accumulate threads. */
    private final Map<String, FutureTask<String>> tasks = new HashMap<>();

    /**
     * A node's files.
     *
     * @param archive a ZIP file in Base64, which keeps the response small
     * @param gaps the files that are missing, each with the cause
     */
    record Part(String archive, List<String> gaps) {}

    private record OwnHealth(List<Health.Condition> conditions, List<HealthFinding> findings) {}

    /** @param log returns the recent log lines, without secrets and payloads */
    public NodeFiles(
            Supplier<Configuration> configuration,
            Health health,
            Supplier<List<HealthFinding>> findings,
            Supplier<String> metrics,
            Supplier<String> log) {
        this.configuration = configuration;
        sources.put("threads.txt", NodeFiles::threads);
        sources.put("version.txt", NodeFiles::version);
        sources.put("configuration.txt", () -> configuration.get().describe());
        sources.put("health.json", () -> json(new OwnHealth(health.conditions(), findings.get())));
        sources.put("metrics.txt", metrics::get);
        sources.put("log.txt", log::get);
    }

    /** Completes within about {@link #TIMEOUT_MILLIS}, on a thread of its own. */
    CompletableFuture<Part> collect() {
        return CompletableFuture.supplyAsync(this::await, NodeFiles::runOnNewThread);
    }

    /** Encodes a record without the fields that may quote a message, such as the error of a finding. */
    static String json(Record value) {
        return new String(ApiJson.encode(value, /* hidesPayloads= */ true), StandardCharsets.UTF_8);
    }

    static void runOnNewThread(Runnable task) {
        Thread.ofPlatform().name("covey-bug-report").daemon().start(task);
    }

    private synchronized Map<String, FutureTask<String>> start() {
        sources.forEach((name, source) -> {
            FutureTask<String> last = tasks.get(name);
            if (last == null || last.isDone()) {
                FutureTask<String> task = new FutureTask<>(source);
                tasks.put(name, task);
                runOnNewThread(task);
            }
        });
        return new TreeMap<>(tasks);
    }

    private Part await() {
        long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        ReportArchive archive = new ReportArchive();
        List<String> gaps = new ArrayList<>();
        SecretMask secrets = secrets();
        start().forEach((name, task) -> {
            try {
                String text = task.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
                if (text.length() > FILE_CHARS_MAX) {
                    gaps.add(name + ": cut after " + FILE_CHARS_MAX + " characters");
                    text = text.substring(0, text.lastIndexOf('\n', FILE_CHARS_MAX) + 1);
                }
                archive.add(name, secrets.maskIn(text));
            } catch (TimeoutException hanging) {
                gaps.add(name + ": timed out");
            } catch (ExecutionException failed) {
                gaps.add(name + ": failed with "
                        + Objects.requireNonNullElse(failed.getCause(), failed)
                                .getClass()
                                .getName());
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                gaps.add(name + ": interrupted");
            }
        });
        forgetFinished();
        return new Part(Base64.getEncoder().encodeToString(archive.finish()), gaps);
    }

    private synchronized void forgetFinished() {
        tasks.values().removeIf(FutureTask::isDone);
    }

    /** No file should have a configured secret, but a library may put one into a message or the name of a thread. */
    SecretMask secrets() {
        Configuration now = configuration.get();
        SecretMask mask = new SecretMask();
        now.entries().stream()
                .filter(entry -> entry.value().equals(SecretMask.MASK))
                .map(entry -> now.text(entry.key()))
                .filter(secret -> secret.length() >= MASKED_LENGTH_MIN)
                .forEach(mask::add);
        return mask;
    }

    /** Returns what {@code jcmd PID Thread.print -l} prints, which includes deadlocks. */
    private static String threads() throws JMException {
        return (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "threadPrint",
                        new Object[] {new String[] {"-l"}},
                        new String[] {String[].class.getName()});
    }

    private static String version() {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        return """
                covey: %s
                java: %s %s
                options: %s
                system: %s %s %s
                cpus: %d
                heapMaxMiB: %d
                startedAt: %s
                now: %s
                """.formatted(
                        BuildInfo.running(),
                        runtime.getVmVendor(),
                        Runtime.version(),
                        String.join(
                                " ",
                                runtime.getInputArguments().stream()
                                        .filter(HARMLESS_OPTION.asMatchPredicate())
                                        .toList()),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"),
                        System.getProperty("os.arch"),
                        Runtime.getRuntime().availableProcessors(),
                        Runtime.getRuntime().maxMemory() >> 20,
                        Instant.ofEpochMilli(runtime.getStartTime()),
                        Instant.now());
    }
}
