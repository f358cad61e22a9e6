package io.covey.management.admin;

import io.covey.admin.Bans;
import io.covey.api.BansApi;
import io.covey.api.BansApi.Ban;
import io.covey.api.BansApi.BanAdded;
import io.covey.api.BansApi.BanKey;
import io.covey.api.BansApi.BanList;
import io.covey.api.BansApi.BanRequest;
import io.covey.api.ChangeStatus;
import io.covey.management.audit.AuditLog;
import io.covey.management.http.ApiException;
import io.covey.management.http.ApiRouter;
import io.covey.management.http.Reply;
import io.covey.management.http.Routes;
import io.covey.protocol.Message;
import io.vertx.ext.web.Router;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The routes that list, add and lift bans. */
public final class BanRoutes implements Routes {

    private final AdminRequests requests;
    private final Bans bans;

    public BanRoutes(AdminRequests requests) {
        this.requests = requests;
        this.bans = requests.state.bans();
    }

    @Override
    public void mount(Router router) {
        new ApiRouter(router)
                .on(BansApi.LIST, reply -> requests.read(reply, () -> new BanList(list(bans))))
                .on(BansApi.ADD, this::add)
                .on(BansApi.LIFT, this::lift);
    }

    static List<Ban> list(Bans bans) {
        return bans.list().stream().map(BanRoutes::view).toList();
    }

    private static Ban view(Bans.Ban ban) {
        return new Ban(
                ban.type().text(),
                ban.value(),
                ban.reason(),
                ban.by(),
                timeIn(-ban.ageMillis()),
                ban.remainingMillis() == Message.NEVER ? null : timeIn(ban.remainingMillis()));
    }

    private static Instant timeIn(long millis) {
        return Instant.now().plusMillis(millis).truncatedTo(ChronoUnit.SECONDS);
    }

    static Bans.Type type(String text) {
        return Bans.Type.valueOf(text.toUpperCase(Locale.ROOT));
    }

    private void add(BanRequest request, Reply<BanAdded> reply) {
        Bans.Type type = type(request.type());

        long seconds = request.seconds();
        String by = AuditLog.who(reply.context());
        requests.change(
                reply,
                notes -> {
                    String value = Bans.canonical(type, request.value());
                    Bans.Ban before = bans.get(type, value);
                    long millis = seconds == 0 ? Message.NEVER : TimeUnit.SECONDS.toMillis(seconds);
                    if (before != null && !request.replace() && before.remainingMillis() > millis) {
                        throw new ApiException(
                                AdminRequests.CONFLICT,
                                "the " + type.text() + " '" + value + "' has a longer ban (" + describe(before)
                                        + "); shorten it with replace=true, or --replace");
                    }
                    String reason = before != null
                                    && !request.replace()
                                    && request.reason().isEmpty()
                            ? before.reason()
                            : request.reason();
                    bans.put(type, value, reason, by, seconds);
                    Bans.Ban added = new Bans.Ban(type, value, reason, by, 0, millis);
                    notes.setWhat("bans the " + type.text() + " " + value);
                    notes.addValue("ban", describe(before), describe(added));
                    return view(added);
                },
                BanAdded::new);
    }

    private void lift(BanKey request, Reply<ChangeStatus> reply) {
        Bans.Type type = type(request.type());
        requests.change(reply, notes -> {
            String value = Bans.canonical(type, request.value());
            Bans.Ban before = bans.get(type, value);
            if (before == null) {
                throw new ApiException(
                        AdminRequests.NOT_FOUND, "the " + type.text() + " '" + value + "' is not banned");
            }
            bans.delete(type, value);
            notes.addValue("ban", describe(before), null);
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
