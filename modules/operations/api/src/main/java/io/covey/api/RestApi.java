package io.covey.api;

import io.covey.api.DeadLettersApi.DeadLetterEndpoints;
import io.covey.api.binding.Endpoint;
import io.covey.api.migration.MigrationApi;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/** The index of all routes. */
public final class RestApi {
    /** The sections of the OpenAPI document, in its order. */
    public static final List<ApiSection> SECTIONS = List.of(
            section("Cluster", "Nodes, drain, rebalancing and backup", ClusterApi.class, RebalanceApi.class),
            section("Configuration", "Settings and the audit log", ConfigurationApi.class, ExportApi.class),
            section(
                    "Access",
                    "Users, ACL rules, bans and API tokens",
                    UsersApi.class,
                    AclApi.class,
                    BansApi.class,
                    TokensApi.class),
            section(
                    "Clients",
                    "Clients, sessions, tenants and diagnosis",
                    ClientsApi.class,
                    DiagnosisApi.class,
                    SessionsApi.class,
                    MigrationApi.class,
                    TenantsApi.class),
            section(
                    "Messages",
                    "Topics and messages",
                    SubscriptionsApi.class,
                    GroupsApi.class,
                    TopicsApi.class,
                    RetainedApi.class,
                    DelayedApi.class,
                    MessagesApi.class),
            section(
                    "Integration",
                    "Bridges, sinks, sources, rules and validations",
                    BridgesApi.class,
                    SinksApi.class,
                    SourcesApi.class,
                    DeadLettersApi.class,
                    ValidationsApi.class));

    /** The routes that share an OpenAPI tag. */
    public record ApiSection(String name, String description, List<Endpoint<?, ?>> endpoints) {}

    private RestApi() {}

    /** Returns the routes of all sections. */
    public static List<Endpoint<?, ?>> endpoints() {
        return SECTIONS.stream()
                .flatMap(section -> section.endpoints().stream())
                .toList();
    }

    /** Collects the routes from the constants of these classes, so that none can be left undocumented. */
    private static ApiSection section(String name, String description, Class<?>... declaring) {
        List<Endpoint<?, ?>> endpoints = new ArrayList<>();
        for (Class<?> type : declaring) {
            for (Field constant : type.getFields()) {
                try {
                    if (constant.get(null) instanceof Endpoint<?, ?> endpoint) {
                        endpoints.add(endpoint);
                    } else if (constant.get(null) instanceof DeadLetterEndpoints group) {
                        endpoints.addAll(List.of(group.list(), group.purge(), group.replay()));
                    }
                } catch (IllegalAccessException notPublic) {
                    throw new IllegalStateException(notPublic);
                }
            }
        }
        return new ApiSection(name, description, List.copyOf(endpoints));
    }
}
