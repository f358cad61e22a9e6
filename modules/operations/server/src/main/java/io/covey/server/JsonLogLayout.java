package io.covey.server;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.covey.broker.spi.Redaction;
import io.covey.redaction.ControlCharacters;
import io.vertx.core.json.JsonObject;

/** Formats a log event as one line of JSON. Logback's own JSON encoder would not redact tokens. */
final class JsonLogLayout extends LayoutBase<ILoggingEvent> {
    @Override
    public String doLayout(ILoggingEvent event) {
        JsonObject line = new JsonObject()
                .put("time", event.getInstant().toString())
                .put("level", event.getLevel().toString())
                .put("logger", event.getLoggerName())
                .put("message", Redaction.tokens(String.valueOf(event.getFormattedMessage())));
        if (event.getThrowableProxy() != null) {
            line.put("exception", Redaction.tokens(ThrowableProxyUtil.asString(event.getThrowableProxy())));
        }
        return ControlCharacters.escape(line.encode()) + "\n"; // these escape sequences are valid in JSON strings
    }
}
