package io.covey.cli.operator;

import io.covey.api.ConfigurationApi.ProposedChange;
import io.covey.api.ConfigurationApi.ProposedRole;
import io.covey.api.UsersApi;
import io.covey.api.UsersApi.Role;
import io.covey.api.UsersApi.RoleFields;
import io.covey.api.UsersApi.RoleList;
import io.covey.api.UsersApi.RolePath;
import io.covey.api.UsersApi.RoleUpdate;
import io.covey.api.UsersApi.UserQuery;
import io.covey.api.confirm.Effect;
import io.covey.cli.rest.ApiResponse;
import io.covey.cli.rest.ChangePreview;
import io.covey.cli.terminal.Table;
import io.covey.config.ConfigurationException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code covey roles}. */
@Command(
        name = "roles",
        description = {
            "Lists, sets or deletes roles, which are named lists of ACL rules for users.",
            "Example: covey roles set meter --rule 'allow publish meters/%%u/#'"
        })
public final class RolesCommand extends AdminCommand {

    /** What to do with the roles. */
    enum Action {
        LIST,
        SET,
        DELETE
    }

    @Parameters(index = "0", arity = "0..1", paramLabel = "ACTION", description = "list (default), set or delete")
    Action action = Action.LIST;

    @Parameters(index = "1", arity = "0..1", paramLabel = "NAME", description = "the role")
    @Nullable
    String name;

    @Option(names = "--rule", description = "an ACL rule; repeat it for all rules of the role")
    List<String> rules = List.of();

    @Mixin
    ChangePreview preview = new ChangePreview();

    @Override
    public Integer call() throws InterruptedException {
        if (rules.isEmpty() == (action == Action.SET)) {
            throw new ConfigurationException("the action set requires --rule, and no other action takes it");
        }
        if (action != Action.SET) {
            preview.requireNoDiscard("the action set");
        }
        if (action == Action.LIST) {
            preview.requireUnused("the action set or delete");
            ApiResponse<RoleList> roles = client().send(UsersApi.LIST_ROLES);
            print(
                    roles,
                    new Table<>(roles.value().roles())
                            .column("NAME", Role::name)
                            .column("RULES", Role::rules));
            return 0;
        }
        String role = required(name, "the name of a role");
        return action == Action.SET
                ? preview.run(
                        client(),
                        json(),
                        ProposedChange.of(new ProposedRole(role, nonEmpty(rules))),
                        given -> report(
                                client().send(
                                                UsersApi.SAVE_ROLE,
                                                new RoleUpdate(role, new RoleFields(nonEmpty(rules)), given)),
                                "saved the role " + name))
                : delete(new RolePath(role));
    }

    /** A role can be deleted only if no user has it, so the deletion affects no client. */
    private int delete(RolePath role) throws InterruptedException {
        if (preview.confirmation().confirm() != null) {
            throw new ConfigurationException("--confirm requires the action set");
        }
        ChangePreview.Change deletion =
                _ -> report(client().send(UsersApi.DELETE_ROLE, role), "deleted the role " + name);
        if (!preview.isDryRun()) {
            return deletion.make(preview.confirmation());
        }
        client().send(UsersApi.SHOW_ROLE, role); // fails if there is no such role
        long users = client().send(UsersApi.LIST, new UserQuery(null, 1, null, role.role()))
                .value()
                .total();
        if (users > 0) {
            throw new ConfigurationException("the role '" + name + "' has " + Effect.describe(Effect.USERS, users)
                    + "; remove it from all users first");
        }
        return preview.run(json(), Map.of(Effect.ROLES, 1L), deletion);
    }
}
