package io.covey.api;

import io.covey.api.binding.Default;
import io.covey.api.binding.Doc;
import io.covey.api.binding.Endpoint;
import io.covey.api.binding.OmitIfNull;
import io.covey.api.binding.OneOf;
import io.covey.api.binding.Range;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The routes that show and test the ACL. */
public final class AclApi {
    public static final Endpoint<Void, Acl> SHOW = Endpoint.get("/api/v1/acl")
            .id("getAcl")
            .returnsEntityTag()
            .summary("List the rules in `access.rules` and in the ACL files")
            .build(Void.class, Acl.class);

    public static final Endpoint<AclQuery, AclDecision> TEST = Endpoint.get("/api/v1/acl/test")
            .id("getAclTest")
            .summary("Test whether the ACL allows an operation")
            .description("Rules from a token, a plugin, a database or an HTTP service are not evaluated.")
            .build(AclQuery.class, AclDecision.class);

    private AclApi() {}

    /** The response of {@link #SHOW}. */
    public record Acl(
            @Doc("ACL rules in the syntax of access.rules") List<String> rules,
            String source,
            boolean overridden,

            @Doc("the ACL file whose rules follow, or the empty string")
            String file,

            @Doc("the active content of access.file and of the listeners' ACL files")
            List<AclFile> files,

            @Doc("the ETag without its quotes, for If-Match")
            String version,

            @Doc(
                    "whether clients are refused unless they have a role or rules of their own, because no node-wide rule is left")
            boolean refusesWithoutRules) {}

    /** An element of {@link Acl#files}. */
    public record AclFile(
            String path,

            @Doc("the listener whose clients have only these rules; null for access.file") @Nullable
            String listener,

            @Doc("the first 1,000 lines, without comments and empty lines")
            List<AclLine> lines,

            @Doc("the number of all such lines") int total) {}

    /** An element of {@link AclFile#lines}. */
    public record AclLine(int number, String text) {}

    /** The request of {@link #TEST}. */
    public record AclQuery(
            @Doc("the topic, or the filter of a subscription")
            String topic,

            @Doc("the operation") @OneOf({"publish", "subscribe"}) @Default("publish")
            String action,

            @Doc("the client id") @Nullable String clientId,

            @Doc("the authenticated user; anonymous by default") @Nullable
            String user,

            @Doc("the IP address") @Nullable String address,

            @Doc("the listener, if it has its own access-file; by default the node-wide ACL is tested") @Nullable
            String listener,

            @Doc("the QoS") @Range(min = 0, max = 2) @Default("0")
            int qos,

            @Doc("the RETAIN flag") @Default("false") boolean retain) {}

    /** The response of {@link #TEST}. */
    public record AclDecision(
            boolean allowed,

            @Doc("the deciding rule and its location, or the empty string")
            String rule,

            @Doc("the ban that would refuse the client") @Nullable
            String ban,

            @Doc("the listeners whose own access-file decides the opposite")
            List<String> oppositeOn,

            @Doc("the configured keys whose per-client rules were not evaluated, and may change the result")
            List<String> notEvaluated,

            @Doc("why no client can connect as the tested one, whatever the rules decide")
            @OneOf({"anonymous", "unknown_user", "no_rules"})
            @OmitIfNull
            @Nullable
            String cannotConnect) {}
}
