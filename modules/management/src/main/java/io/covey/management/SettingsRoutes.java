package io.covey.management;

import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.management.Questions.Answers;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/** Shows the configuration of nodes, and changes settings and users at all nodes while they run. */
public final class SettingsRoutes implements Routes {
    private static final int NOT_FOUND = 404;
    private static final int CONFLICT = 409;
    private static final String CHANGES = "changes";
    private static final String USER = "user";

    private final Vertx vertx;
    private final String nodeName;
    private final Questions questions;
    private final RunningSettings settings;

    /** @param vertx the event loop of the management port */
    public SettingsRoutes(Vertx vertx, String nodeName, Questions questions, RunningSettings settings) {
        this.vertx = vertx;
        this.nodeName = nodeName;
        this.questions = questions;
        this.settings = settings;
        questions.on("configuration", (asked, answer) -> answer.accept(describe()));
        questions.on(
                "change-settings",
                (asked, answer) -> answerAfter(answer, () -> {
                    settings.change(texts(asked.getJsonObject(CHANGES)));
                    return "";
                }));
        questions.on(
                "set-user",
                (asked, answer) -> answerAfter(answer, () -> {
                    settings.setUser(asked.getString(USER), asked.getString("hash"));
                    return "";
                }));
        questions.on(
                "delete-user",
                (asked, answer) -> answerAfter(answer, () -> {
                    settings.deleteUser(asked.getString(USER));
                    return "";
                }));
    }

    @Override
    public void mount(Router router) {
        router.get("/api/v1/configuration").handler(this::show);
        router.patch("/api/v1/configuration").handler(this::change);
        router.get("/api/v1/users").handler(this::users);
        router.put("/api/v1/users/:user").handler(this::setUser);
        router.delete("/api/v1/users/:user").handler(this::deleteUser);
    }

    /** Does something that may block, and answers with the operator's mistake, or without one. */
    private void answerAfter(Consumer<JsonObject> answer, Callable<String> action) {
        vertx.executeBlocking(action).onComplete(done -> {
            JsonObject json = new JsonObject();
            answer.accept(
                    done.failed()
                            ? json.put("error", String.valueOf(done.cause().getMessage()))
                            : json);
        });
    }

    /** Does something that may block. The operator is told a mistake in words. */
    private <T> void after(RoutingContext context, Callable<T> action, Consumer<T> then) {
        vertx.executeBlocking(action).onComplete(done -> {
            if (done.succeeded()) {
                then.accept(done.result());
            } else if (done.cause() instanceof ConfigurationException mistake) {
                context.fail(new RefusedRequest(String.valueOf(mistake.getMessage())));
            } else {
                context.fail(done.cause());
            }
        });
    }

    private JsonObject describe() {
        JsonArray all = new JsonArray();
        for (Configuration.Entry entry : settings.inForce().entries()) {
            all.add(new JsonObject()
                    .put("key", entry.key())
                    .put("value", entry.value())
                    .put("source", entry.source())
                    .put("default", entry.defaultValue())
                    .put("changeable", entry.changeable())
                    .put("meaning", entry.meaning()));
        }
        return new JsonObject().put("settings", all);
    }

    private void show(RoutingContext context) {
        String wanted = Parameters.of(context).text("node");
        if (wanted == null || wanted.equals(nodeName)) {
            Responses.json(context, describe().put("node", nodeName));
            return;
        }
        questions.ask("configuration", new JsonObject(), answers -> answers.all().stream()
                .filter(answer -> wanted.equals(answer.getString("node")))
                .findFirst()
                .ifPresentOrElse(
                        answer -> Responses.json(context, answer),
                        () -> Responses.refuse(
                                context, NOT_FOUND, "no node '" + wanted + "' answers; /api/v1/nodes lists them")));
    }

    private static Map<String, String> texts(JsonObject changes) {
        Map<String, String> texts = new TreeMap<>();
        changes.forEach(change -> texts.put(change.getKey(), String.valueOf(change.getValue())));
        return texts;
    }

    private void change(RoutingContext context) {
        JsonObject body = context.body().asJsonObject();
        if (body == null || body.isEmpty()) {
            throw new RefusedRequest(
                    "the body takes a JSON object of keys and values, such as {\"log.level\": \"debug\"}");
        }
        Map<String, String> changes = texts(body);
        Audit.setWhat(context, "changes " + String.join(", ", changes.keySet()));
        // Here first: a mistake is to change nothing anywhere.
        after(
                context,
                () -> {
                    settings.change(changes);
                    return changes;
                },
                done -> questions.ask(
                        "change-settings",
                        new JsonObject().put(CHANGES, new JsonObject(Map.copyOf(changes))),
                        answers -> tell(
                                context,
                                new JsonObject()
                                        .put(
                                                "changed",
                                                new JsonArray(changes.keySet().stream()
                                                        .toList())),
                                answers)));
    }

    /** Tells which nodes have not done the same, and why. */
    private static void tell(RoutingContext context, JsonObject json, Answers answers) {
        JsonArray failed = new JsonArray();
        for (JsonObject answer : answers.all()) {
            if (answer.containsKey("error")) {
                failed.add(answer);
            }
        }
        if (!failed.isEmpty() && failed.size() == answers.all().size()) {
            Responses.refuse(context, CONFLICT, failed.getJsonObject(0).getString("error"));
            return;
        }
        Responses.json(context, json.put("failed", failed).put("missing", Responses.missing(answers, 0)));
    }

    private void users(RoutingContext context) {
        after(
                context,
                settings::users,
                users -> Responses.json(context, new JsonObject().put("users", new JsonArray(users))));
    }

    private static String user(RoutingContext context) {
        return Objects.requireNonNull(context.pathParam(USER), "the path has it");
    }

    private void setUser(RoutingContext context) {
        String user = user(context);
        JsonObject body = context.body().asJsonObject();
        String password = body == null ? "" : MessageJson.text(body, "password", "");
        if (password.isEmpty()) {
            throw new RefusedRequest("the body takes a JSON object with the password, such as {\"password\": \"...\"}");
        }
        // Other nodes get the hash, since not every cluster encrypts what its nodes tell each other.
        after(
                context,
                () -> settings.hash(user, password),
                hash -> questions.ask(
                        "set-user",
                        new JsonObject().put(USER, user).put("hash", hash),
                        answers -> tell(context, new JsonObject(), answers)));
    }

    private void deleteUser(RoutingContext context) {
        questions.ask(
                "delete-user",
                new JsonObject().put(USER, user(context)),
                answers -> tell(context, new JsonObject(), answers));
    }
}
