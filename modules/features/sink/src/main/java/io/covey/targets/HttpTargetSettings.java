package io.covey.targets;

import io.covey.config.HttpKeys;
import io.covey.config.HttpSinkKeys;
import io.covey.config.TargetKeys;
import io.covey.outbound.HttpSettings;
import io.covey.redaction.SecretMask;
import io.covey.rules.Template;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;

/** The validated configuration of an HTTP sink. */
final class HttpTargetSettings implements TargetFactory {
    /** Bounds the duplicates after a failover if each record is one request. */
    private static final int UNBATCHED_RECORDS_MAX = 100;

    private static final Pattern HEADER_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    /** Headers that the client or another key sets. */
    private static final Pattern RESERVED_HEADERS = Pattern.compile(
            "authorization|content-type|content-length|transfer-encoding|connection|webhook-(id|timestamp|signature)");

    final String sink;
    final String method;
    final BodyFormat format;
    final UrlTemplate url;
    final SecretMask secrets;
    final HttpSettings endpoint;
    final Function<SinkRecord, byte[]> encoder;
    final boolean hasBodyTemplate;

    /** The configured Content-Type, or the empty string. */
    final String contentType;

    final Map<String, TextTemplate> headers;
    final HttpCredentials credentials;
    final Set<Integer> rejectStatuses;
    final int batchRecords;
    final int batchBytes;

    HttpTargetSettings(SinkSection section) {
        allowOnlyHttpKeys(section);
        sink = section.name();
        method = section.get(HttpSinkKeys.METHOD).toUpperCase(Locale.ROOT);
        format = BodyFormat.valueOf(section.get(HttpSinkKeys.FORMAT).toUpperCase(Locale.ROOT));
        url = url(section, format);
        secrets = section.secrets();
        endpoint = endpoint(section, url);
        encoder = encoder(section, format);
        hasBodyTemplate = !section.get(TargetKeys.BODY).isEmpty();
        contentType = section.get(HttpSinkKeys.CONTENT_TYPE);
        if (!isHeaderValue(contentType)) {
            throw section.notAllowed(HttpSinkKeys.CONTENT_TYPE, "a header value in printable ASCII");
        }
        headers = headers(section, format);
        credentials = new HttpCredentials(section);
        rejectStatuses = rejectStatuses(section);
        int batchSize = section.get(TargetKeys.BATCH_SIZE);
        batchRecords = format.isBatched() ? batchSize : Math.min(batchSize, UNBATCHED_RECORDS_MAX);
        batchBytes = section.get(TargetKeys.BATCH_BYTES);
    }

    private static void allowOnlyHttpKeys(SinkSection section) {
        section.allowOnly(
                TargetKeys.URL,
                TargetKeys.BODY,
                TargetKeys.CA_FILE,
                TargetKeys.CERTIFICATE_FILE,
                TargetKeys.KEY_FILE,
                TargetKeys.KEY_PASSWORD,
                HttpSinkKeys.METHOD,
                HttpSinkKeys.FORMAT,
                HttpSinkKeys.CONTENT_TYPE,
                HttpSinkKeys.HEADERS,
                HttpSinkKeys.AUTHORIZATION,
                HttpSinkKeys.AUTHORIZATION_HEADER,
                HttpSinkKeys.SIGNING_SECRET,
                HttpSinkKeys.REJECT_STATUSES,
                HttpSinkKeys.PROXY);
    }

    private static UrlTemplate url(SinkSection section, BodyFormat format) {
        section.require(TargetKeys.URL, "a URL that starts with http:// or https://");
        Template template = section.template(TargetKeys.URL);
        if (format.isBatched() && !template.isConstant()) {
            throw section.notAllowed(TargetKeys.URL, "no placeholders, because one request carries several records");
        }
        try {
            return new UrlTemplate(template);
        } catch (IllegalArgumentException invalid) {
            throw section.notAllowed(TargetKeys.URL, String.valueOf(invalid.getMessage()));
        }
    }

    private static HttpSettings endpoint(SinkSection section, UrlTemplate url) {
        String sink = section.name();
        HttpKeys keys = new HttpKeys(
                TargetKeys.URL.named(sink),
                TargetKeys.TIMEOUT.named(sink),
                TargetKeys.CA_FILE.named(sink),
                HttpSinkKeys.PROXY.named(sink),
                null);
        return HttpSettings.read(section.configuration(), keys, url.sample(), section.clientCertificate());
    }

    private static Function<SinkRecord, byte[]> encoder(SinkSection section, BodyFormat format) {
        Template body = section.template(TargetKeys.BODY);
        try {
            return format.encoder(body);
        } catch (IllegalArgumentException invalid) {
            throw section.notAllowed(
                    TargetKeys.BODY, invalid.getMessage() + ", because format is " + section.get(HttpSinkKeys.FORMAT));
        }
    }

    private static Map<String, TextTemplate> headers(SinkSection section, BodyFormat format) {
        Map<String, TextTemplate> headers = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        for (String line : section.get(HttpSinkKeys.HEADERS)) {
            String[] pair = line.split(":", 2);
            String name = pair[0].strip();
            if (pair.length < 2 || !isHeaderName(name) || !names.add(name.toLowerCase(Locale.ROOT))) {
                throw section.notAllowed(HttpSinkKeys.HEADERS, line, "NAME: VALUE, with each name once");
            }
            if (RESERVED_HEADERS.matcher(name.toLowerCase(Locale.ROOT)).matches()) {
                throw section.notAllowed(
                        HttpSinkKeys.HEADERS,
                        line,
                        "a header that Covey does not set; see the keys authorization and content-type");
            }
            TextTemplate value = new TextTemplate(section.template(HttpSinkKeys.HEADERS, pair[1].strip()));
            if (!isHeaderValue(value.sample("x"))) {
                throw section.notAllowed(HttpSinkKeys.HEADERS, line, "a header value in printable ASCII");
            }
            if (format.isBatched() && !value.isConstant()) {
                throw section.notAllowed(
                        HttpSinkKeys.HEADERS, line, "no placeholders, because one request carries several records");
            }
            headers.put(name, value);
        }
        return headers;
    }

    private static Set<Integer> rejectStatuses(SinkSection section) {
        Set<Integer> statuses = new HashSet<>();
        for (String status : section.get(HttpSinkKeys.REJECT_STATUSES)) {
            if (!status.matches("[345]\\d\\d")) {
                throw section.notAllowed(HttpSinkKeys.REJECT_STATUSES, status, "status codes from 300 to 599");
            }
            statuses.add(Integer.valueOf(status));
        }
        return statuses;
    }

    static boolean isHeaderName(String name) {
        return HEADER_NAME.matcher(name).matches();
    }

    static boolean isHeaderValue(String value) {
        return value.chars().allMatch(c -> c >= ' ' && c < 0x7F);
    }

    @Override
    public SinkTarget create() {
        return new HttpTarget(this);
    }
}
