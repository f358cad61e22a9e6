package io.covey.management;

import io.covey.admin.Bans;
import io.covey.protocol.Message;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The routes that list, add and lift bans. */
public final class BanRoutes implements Routes {
    private static final String PATH = "/api/v1/bans";
    private static final String TYPE = "type";
    private static final String VALUE = "value";
    static final long SECONDS_MAX = TimeUnit.DAYS.toSeconds(36_500);

    private final AdminRequests requests;
    private final Bans bans;

    public BanRoutes(AdminRequests requests) {
        this.requests = requests;
        this.bans = requests.state.bans();
    }

    @Override
    public void mount(Router router) {
        router.get(PATH).handler(context -> requests.read(context, () -> list(bans)));
        router.post(PATH).handler(this::add);
        router.delete(PATH).handler(this::lift);
    }

    static JsonObject list(Bans bans) {
        return new JsonObject()
                .put(
                        "bans",
                        new JsonArray(bans.list().stream().map(BanRoutes::json).toList()));
    }

    private static JsonObject json(Bans.Ban ban) {
        return new JsonObject()
                .put(TYPE, ban.type().text())
                .put(VALUE, ban.value())
                .put("reason", ban.reason())
                .put("by", ban.by())
                .put("at", timeIn(-ban.ageMillis()))
                .put("until", ban.remainingMillis() == Message.NEVER ? null : timeIn(ban.remainingMillis()));
    }

    private static String timeIn(long millis) {
        return Instant.now().plusMillis(millis).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static Bans.Type type(String text) {
        return Arrays.stream(Bans.Type.values())
                .filter(type -> type.text().equalsIgnoreCase(text.strip()))
                .findFirst()
                .orElseThrow(() -> new ApiException("type must be one of client, user, address, not '" + text + "'"));
    }

    private void add(RoutingContext context) {
        JsonObject body = AdminRequests.body(context);
        Bans.Type type = type(MessageJson.text(body, TYPE, ""));
        String given = MessageJson.text(body, VALUE, "");
        String reason = MessageJson.text(body, "reason", "");
        long seconds = MessageJson.number(body, "seconds", 0, SECONDS_MAX);
        String by = AuditLog.who(context);
        requests.change(context, notes -> {
            String value = Bans.canonical(type, given);
            Bans.Ban before = bans.get(type, value);
            bans.put(type, value, reason, by, seconds);
            Bans.Ban added = new Bans.Ban(
                    type, value, reason, by, 0, seconds == 0 ? Message.NEVER : TimeUnit.SECONDS.toMillis(seconds));
            notes.setWhat("bans the " + type.text() + " " + value);
            notes.addValue("ban", describe(before), describe(added));
            return new JsonObject().put("ban", json(added));
        });
    }

    private void lift(RoutingContext context) {
        Parameters parameters = Parameters.of(context);
        Bans.Type type = type(parameters.required(TYPE));
        String given = parameters.required(VALUE);
        requests.change(context, notes -> {
            String value = Bans.canonical(type, given);
            Bans.Ban before = bans.get(type, value);
            if (before == null) {
                throw new ApiException(
                        AdminRequests.NOT_FOUND, "the " + type.text() + " '" + value + "' is not banned");
            }
            bans.delete(type, value);
            notes.addValue("ban", describe(before), null);
            return new JsonObject();
        });
    }

    private static @Nullable String describe(Bans.@Nullable Ban ban) {
        if (ban == null) {
            return null;
        }
        String duration =
                ban.remainingMillis() == Message.NEVER ? "permanent" : "until " + timeIn(ban.remainingMillis());
        return ban.reason().isEmpty() ? duration : duration + ": " + ban.reason();
    }
}
