package io.covey.api;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.covey.api.ChangeStatus.NodeError;
import io.covey.api.binding.Body;
import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import io.covey.api.confirm.ChangeConfirmation;
import io.covey.api.confirm.Confirmation;
import io.covey.api.confirm.Effect;
import io.covey.api.confirm.StoredData;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The routes for settings and the audit log. */
public final class ConfigurationApi {
    public static final int PREVIEW_EXAMPLES_MAX = 20;
    public static final int RELEASED_CLIENTS_MAX = 1_000;
    public static final int PREVIEW_SECONDS_MAX = 20;
    public static final Endpoint<NodeQuery, NodeSettings> SHOW = Endpoint.get("/api/v1/configuration")
            .id("getConfiguration")
            .returnsEntityTag()
            .summary("Get a node's effective configuration, with the source of each value")
            .build(NodeQuery.class, NodeSettings.class);

    public static final Endpoint<SettingsPatch, SettingsChanged> OVERRIDE = Endpoint.patch("/api/v1/configuration")
            .id("patchConfiguration")
            .summary("Override settings for the whole cluster")
            .description("Only settings marked as changeable can be overridden. The override is stored until it is"
                    + " reset.")
            .error(
                    409,
                    ChangeConfirmation.REQUIRED
                            + "; a node cannot apply it, so it was reverted; or management.allow-overrides is false")
            .error(412, ChangeConfirmation.OUTDATED)
            .build(SettingsPatch.class, SettingsChanged.class);

    public static final Endpoint<ResetRequest, SettingsChanged> RESET = Endpoint.delete("/api/v1/configuration")
            .id("deleteConfiguration")
            .summary("Reset overrides, so that the configured values apply again")
            .error(404, "There is no such override")
            .error(409, ChangeConfirmation.REQUIRED)
            .error(412, ChangeConfirmation.OUTDATED)
            .build(ResetRequest.class, SettingsChanged.class);

    public static final Endpoint<ReloadRequest, ReloadResult> RELOAD = Endpoint.post("/api/v1/reload")
            .id("postReload")
            .summary("Reload the configuration file, users and ACL rules on every node")
            .error(409, ChangeConfirmation.REQUIRED + "; or every node has rejected its file")
            .error(412, Confirmation.OUTDATED)
            .build(ReloadRequest.class, ReloadResult.class);

    public static final Endpoint<PreviewRequest, ChangeEffect> PREVIEW = Endpoint.post("/api/v1/preview")
            .id("postPreview")
            .summary(
                    "Find the clients and stored messages that a change of settings, ACL rules, roles or users would affect")
            .description(
                    "Nothing is changed. The nodes examine their connected clients, and the stored messages. Send effect.confirm with the change to bind it to this result.")
            .build(PreviewRequest.class, ChangeEffect.class);

    public static final Endpoint<AuditQuery, AuditList> AUDIT = Endpoint.get("/api/v1/audit")
            .id("getAudit")
            .summary("List the audit log, newest first")
            .build(AuditQuery.class, AuditList.class);

    private ConfigurationApi() {}

    /** The request of {@link #SHOW}. */
    public record NodeQuery(
            @Doc("the node name; defaults to the responding node") @Nullable
            String node) {}

    /** The response of {@link #SHOW}. */
    public record NodeSettings(String node, List<Setting> settings) {}

    /** An element of {@link NodeSettings#settings}. */
    public record Setting(
            String key,

            @Doc("the effective value; secrets are shown as ****, and sending such a value back changes nothing")
            String value,

            @Doc("default, a file and line, a variable, --set, or a change at run time")
            String source,

            @JsonProperty("default") String defaultValue,

            @Doc("whether PATCH can change the setting without a restart")
            boolean changeable,

            String meaning,
            @Doc("whether the value is a runtime override") boolean overridden,

            @Doc("the unit of a number, such as seconds or bytes; empty if there is none")
            String unit,

            @Doc("the allowed values; empty if they cannot be enumerated")
            List<String> choices) {}

    /** The request of {@link #OVERRIDE}. */
    public record SettingsPatch(
            @Doc("configuration keys and their new values, such as log.level: debug") @Body
            Map<String, String> values,

            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The request of {@link #RESET}. */
    public record ResetRequest(
            @Doc("a key, or a section such as bridges.cloud")
            String key,

            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The response of {@link #OVERRIDE}. */
    public record SettingsChanged(
            @Doc("the changed keys") List<String> changed,
            @JsonUnwrapped ChangeStatus status) {}

    /** The request of {@link #RELOAD}. */
    public record ReloadRequest(
            @Doc("if true, reload only the node that receives the request") @Default("false")
            boolean local,

            @JsonUnwrapped ChangeConfirmation confirmation) {}

    /** The response of {@link #RELOAD}. */
    public record ReloadResult(
            List<ReloadedNode> reloaded,
            Missing missing,

            @Doc("the nodes that rejected the change, with their errors")
            List<NodeError> failed) {}

    /** An element of {@link ReloadResult#reloaded}. */
    public record ReloadedNode(
            String node,

            @Doc("changed keys that take effect only after a restart")
            List<String> restartRequired,

            @Doc(
                    "keys whose configured value does not apply, because a runtime override has another; omitted if there are none")
            @OmitIfNull
            @Nullable
            List<String> hiddenKeys) {}

    /** The request of {@link #PREVIEW}. */
    public record PreviewRequest(
            @Doc("the time after which the examination of clients stops")
            @Range(min = 1, max = PREVIEW_SECONDS_MAX)
            @Default("10")
            int seconds,

            @Body ProposedChange change) {}

    /** The body of {@link PreviewRequest}. Its parts are evaluated together. */
    public record ProposedChange(
            @Doc("configuration keys to override, and their new values; the node-wide ACL is access.rules")
            @OmitIfNull
            @Nullable
            Map<String, String> settings,

            @Doc("a key or a section whose overrides are reset") @OmitIfNull @Nullable
            String reset,

            @Doc("the nodes that read their configuration files again: all, or the one that receives the request")
            @OneOf({"all", "local"})
            @OmitIfNull
            @Nullable
            String reload,

            @OmitIfNull @Nullable ProposedRole role,
            @OmitIfNull @Nullable ProposedUser user) {

        public static ProposedChange ofSettings(Map<String, String> settings) {
            return new ProposedChange(settings, null, null, null, null);
        }

        public static ProposedChange ofReset(String keyOrSection) {
            return new ProposedChange(null, keyOrSection, null, null, null);
        }

        public static ProposedChange ofReload(boolean local) {
            return new ProposedChange(null, null, local ? "local" : "all", null, null);
        }

        public static ProposedChange of(ProposedRole role) {
            return new ProposedChange(null, null, null, role, null);
        }

        public static ProposedChange of(ProposedUser user) {
            return new ProposedChange(null, null, null, null, user);
        }
    }

    /** A role to create or to replace. */
    public record ProposedRole(
            String name,
            @Doc("ACL rules in the syntax of access.rules") List<String> rules) {}

    /** A user to change. */
    @Doc("omitted fields keep their values")
    public record ProposedUser(
            String name,

            @Doc("ACL rules in the syntax of access.rules") @OmitIfNull @Nullable
            List<String> rules,

            @OmitIfNull @Nullable List<String> roles,
            @OmitIfNull @Nullable Map<String, String> attributes) {}

    /** The response of {@link #PREVIEW}. */
    public record ChangeEffect(
            @Doc("the connected clients that could no longer connect; their sessions are kept")
            long disconnected,

            @Doc(
                    "the clients that would lose topics of a subscription, or the topic of their last publish; offline ones count only if they have queued messages")
            long denied,

            @Doc("the most queued messages that a lower limit would drop, or that would be denied to their client")
            long droppedMessages,

            @Doc("the sessions that have those messages") long queues,
            @Doc("up to 20 of the affected clients") List<AffectedClient> examples,

            @Doc("the withheld messages that would be delivered; absent if there are none") @OmitIfNull @Nullable
            Release release,

            @Doc("false with timedOut or unknownUsers; the numbers can then be too low")
            boolean complete,

            @Doc("whether the time ran out, or a node or partition did not respond")
            boolean timedOut,

            @Doc("the sessions with messages whose user is unknown, so that other rules may apply to them")
            long unknownUsers,

            @Doc("changed keys that can also disconnect clients or drop messages, and that the numbers do not cover")
            List<String> notEvaluated,

            @Doc("added rules that an earlier rule shadows, and restrictions that are removed")
            List<String> warnings,

            List<NodePreview> nodes,

            @Doc("the nodes that would reject the change, with their errors")
            List<NodeError> failed,

            Missing missing,

            @Doc("the stored messages that the change concerns, besides droppedMessages")
            List<StoredData> stored,

            @Doc("whether the change is rejected without confirm")
            boolean confirmationRequired,

            @Doc("what a confirmation covers, and its token; absent if this node would reject the change")
            @OmitIfNull
            @Nullable
            Effect effect) {}

    /** The value of {@link ChangeEffect#release}. */
    public record Release(
            @Doc("all withheld messages of the sessions, also those on topics that stay denied")
            long messages,

            long sessions,

            @Doc("the first 1,000 of the sessions. Delete the session $withheld/ID to discard the messages of one")
            List<String> clientIds,

            @Doc(
                    "the offline sessions that may have queued messages on such topics. Those are withheld only when the client connects")
            long offlineSessions,

            @Doc("the first 1,000 of the offline sessions") List<String> offlineClientIds) {}

    /** An element of {@link ChangeEffect#examples}. */
    public record AffectedClient(
            String clientId,

            @Doc("disconnected; subscription and publish: denied; limit: its queue exceeds a lower limit")
            @OneOf({"disconnected", "subscription", "publish", "limit"})
            String effect,

            @Doc("the reason of the disconnection, the Topic Filter, the topic, or the number of messages")
            String detail) {}

    /** An element of {@link ChangeEffect#nodes}. */
    public record NodePreview(
            String node,
            @Doc("the keys that would change at once") List<String> changed,

            @Doc("changed keys that take effect only after a restart")
            List<String> restartRequired) {}

    /** The request of {@link #AUDIT}. */
    public record AuditQuery(
            @Doc("the maximum number of results") @Range(min = 1, max = 1_000) @Default("100")
            int limit,

            @Doc("a part of the caller's name") @Nullable String who,

            @Doc("a part of the request, the description or a changed value") @Nullable
            String contains,

            @Doc("the earliest time (RFC 3339)") @Nullable Instant since,

            @Doc("the time before which the entries were made (RFC 3339)") @Nullable
            Instant until,

            @Doc("the value of next in the previous page") @Nullable
            String after) {}

    /** The response of {@link #AUDIT}. */
    public record AuditList(
            List<AuditEntry> changes,

            @Doc("the value of after for the next page") @Nullable
            String next,

            Missing missing) {}

    /** An element of {@link AuditList#changes}. */
    public record AuditEntry(
            @Doc("the time of the change (RFC 3339)") Instant at,
            String who,
            String address,
            String request,
            String what,
            long status,
            String node,
            String id,
            @Doc("the changed values, with secrets masked") List<ChangedValue> values,

            @Doc("the route of the request; absent if there is no such route") @OmitIfNull @Nullable
            AuditedOperation operation) {}

    /** The value of {@link AuditEntry#operation}. */
    public record AuditedOperation(
            @Doc("the operationId in this document") String id,

            @Doc("the decoded path parameter, such as a user name; empty if the route has none")
            String subject) {}

    /** An element of {@link AuditEntry#values}. */
    public record ChangedValue(
            String name,

            @Doc("null if there was none") @JsonProperty("old") @Nullable
            String oldValue,

            @Doc("null if there is none") @JsonProperty("new") @Nullable
            String newValue,

            @Doc(
                    "for a list or a long value, the removed and added lines with their numbers, such as -3 deny a and +3 deny b")
            @OmitIfNull
            @Nullable
            List<String> diff) {}
}
