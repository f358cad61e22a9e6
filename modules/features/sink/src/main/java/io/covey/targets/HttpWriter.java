package io.covey.targets;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.covey.outbound.HttpEndpoint;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Property;
import io.covey.protocol.Utf8;
import io.covey.targets.WriteResult.Cause;
import java.net.ConnectException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Sends the records of one queue as consecutive HTTP requests, and stops at the first that fails. */
final class HttpWriter implements SinkWriter {
    private static final long RETRY_AFTER_SECONDS_MAX = 3600;
    private static final int UNSUPPORTED_MEDIA_TYPE = 415;

    private final HttpTargetSettings settings;
    private final HttpEndpoint endpoint;
    private final TargetThreads threads;
    private final String idPrefix;
    private volatile boolean closed;

    /** The body of one request, with the records from index {@code from} to before {@code to}. */
    private record Batch(int from, int to, byte[] body) {
        Cause blame(Cause ofSeveral) {
            return to - from == 1 ? Cause.RECORD : ofSeveral;
        }
    }

    HttpWriter(HttpTargetSettings settings, HttpEndpoint endpoint, TargetThreads threads, QueueIdentity queue) {
        this.settings = settings;
        this.endpoint = endpoint;
        this.threads = threads;
        this.idPrefix = "msg_" + queue.id() + "_" + queue.index() + "_";
    }

    @Override
    public CompletionStage<WriteResult> write(List<SinkRecord> records) {
        return threads.start(() -> {
            settings.credentials.reload();
            return send(records, 0);
        });
    }

    private CompletableFuture<WriteResult> send(List<SinkRecord> records, int from) {
        if (from == records.size()) {
            return completedFuture(WriteResult.DELIVERED);
        }
        if (closed) {
            return completedFuture(new WriteResult.Retry(from, Reasons.CLOSED));
        }
        try {
            Batch batch = encode(records, from);
            return endpoint.send(request(records, batch))
                    .handle((response, failure) ->
                            failure == null ? classify(response, records.get(from), batch) : noResponse(failure, batch))
                    .thenCompose(result -> result instanceof WriteResult.Delivered
                            ? send(records, batch.to)
                            : completedFuture(result));
        } catch (UnwritableRecordException unwritable) {
            return completedFuture(unwritable.at(from));
        }
    }

    /** Encodes as many records as one request takes. An unwritable record ends the batch, and fails if it is first. */
    private Batch encode(List<SinkRecord> records, int from) {
        BodyFormat format = settings.format;
        byte[] first = settings.encoder.apply(records.get(from));
        if (!format.isBatched()) {
            return new Batch(from, from + 1, first);
        }
        byte[] separator = format.separator.getBytes(US_ASCII);
        ByteWriter body = new ByteWriter(first.length + 1024);
        body.raw(format.prefix.getBytes(US_ASCII)).raw(first);
        int to = from + 1;
        for (; to < records.size(); to++) {
            byte[] next = encodeOrNull(records.get(to));
            if (next == null || body.size() + next.length + 2L > settings.batchBytes) {
                break;
            }
            body.raw(separator).raw(next);
        }
        return new Batch(from, to, body.raw(format.suffix.getBytes(US_ASCII)).toByteArray());
    }

    private byte @Nullable [] encodeOrNull(SinkRecord record) {
        try {
            return settings.encoder.apply(record);
        } catch (UnwritableRecordException reportedWhenItIsFirst) {
            return null;
        }
    }

    private HttpEndpoint.Request request(List<SinkRecord> records, Batch batch) {
        SinkRecord first = records.get(batch.from);
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("Content-Type", contentType(first, batch.body));
        settings.headers.forEach((name, value) -> headers.put(name, value.percentEncoded(first, TextTemplate.VISIBLE)));
        String last = batch.to - batch.from == 1
                ? ""
                : "-" + records.get(batch.to - 1).position();
        settings.credentials.addHeaders(headers, idPrefix + first.position() + last, batch.body);
        return new HttpEndpoint.Request(settings.method, settings.url.target(first), headers, batch.body);
    }

    private String contentType(SinkRecord record, byte[] body) {
        if (!hasTypeOfMessage(record)) {
            return settings.contentType.isEmpty() ? settings.format.contentType : settings.contentType;
        }
        String declared = record.properties().string(Property.CONTENT_TYPE);
        if (declared != null && !declared.isBlank() && HttpTargetSettings.isHeaderValue(declared)) {
            return declared.strip();
        }
        boolean isJson = Utf8.isWellFormed(body) && JsonTemplate.isJson(new String(body, UTF_8));
        return (isJson ? BodyFormat.JSON : BodyFormat.RAW).contentType;
    }

    /** Returns whether the body is the unchanged payload, and the message determines its Content-Type. */
    private boolean hasTypeOfMessage(SinkRecord record) {
        return record.row().isPassThrough()
                && settings.contentType.isEmpty()
                && !settings.hasBodyTemplate
                && !settings.format.isBatched();
    }

    private WriteResult classify(HttpEndpoint.Response response, SinkRecord first, Batch batch) {
        int status = response.status();
        if (status / 100 == 2) {
            return WriteResult.DELIVERED;
        }
        String reason = reason("status " + status + (response.body().isBlank() ? "" : ": " + response.body()));
        // A publisher that chooses the content type could otherwise block the queue with one message.
        if (settings.rejectStatuses.contains(status) || status == UNSUPPORTED_MEDIA_TYPE && hasTypeOfMessage(first)) {
            return new WriteResult.Rejected(batch.from, batch.to - batch.from == 1, reason);
        }
        return new WriteResult.Retry(
                batch.from, reason, retryAfter(response.retryAfter(), Instant.now()), causeOf(status, batch));
    }

    private WriteResult noResponse(Throwable failure, Batch batch) {
        Cause cause = failure instanceof ConnectException ? Cause.UNREACHABLE : batch.blame(Cause.TIMEOUT);
        return new WriteResult.Retry(batch.from, reason(String.valueOf(failure.getMessage())), cause);
    }

    private Cause causeOf(int status, Batch batch) {
        return switch (status) {
            case 401, 407, 429, 503 -> Cause.TARGET;
            case 403, 404, 405 -> settings.format.isBatched() ? Cause.TARGET : Cause.RECORD;
            case 408, 504 -> batch.blame(Cause.TIMEOUT);
            default -> batch.blame(Cause.BATCH);
        };
    }

    private String reason(String text) {
        return Reasons.line(endpoint.origin() + ": " + settings.secrets.maskIn(settings.credentials.maskIn(text)));
    }

    /** Parses a Retry-After header (RFC 9110, section 10.2.3). Returns zero if it is absent or invalid. */
    static Duration retryAfter(String header, Instant now) {
        String value = header.strip();
        try {
            double seconds = value.matches("\\d+")
                    ? Double.parseDouble(value)
                    : ZonedDateTime.parse(value, DateTimeFormatter.RFC_1123_DATE_TIME)
                                    .toEpochSecond()
                            - now.getEpochSecond();
            return Duration.ofSeconds((long) Math.max(0, Math.min(seconds, RETRY_AFTER_SECONDS_MAX)));
        } catch (DateTimeParseException invalid) {
            return Duration.ZERO;
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
