package io.covey.access;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records that ACL rules exist or have existed, so that losing the last one does not open the broker. The scopes of such
 * records are defined here. Thread-safe, and never blocks.
 */
public interface AclHistory {
    /** The scope of configured rules, roles and the rules of stored users. */
    String ALL_CLIENTS = "";

    /** The scope of rules that were only a runtime override. It counts for as long as their key is overridden. */
    String WHILE_OVERRIDDEN = "override";

    /** The scope of any listener's ACL file, which a user must not escape by connecting to another listener. */
    String AUTHENTICATED = "authenticated";

    /**
     * The scope of the rules that any authentication method has supplied. A client must not escape them by using another
     * method, or by omitting its credentials. The stored name is that of release 0.6.
     */
    String SUPPLIED = "anonymous";

    /** The rules of the role that the migration gives to the stored users who have had none. */
    List<String> UNRESTRICTED_RULES =
            List.of("deny subscribe $SYS/brokers/#", "allow #, $SYS/#, $share/#, $sparkplug/#");

    /** Returns whether a client has only the migration's role, and rules from its authentication, which have always restricted it. */
    static boolean isGrantOverruled(ClientIdentity client) {
        String stored = client.attributes().get(ClientIdentity.RULES);
        return stored != null
                && client.hasSuppliedRules()
                && stored.lines()
                        .map(line -> line.substring(line.indexOf('\t') + 1))
                        .toList()
                        .equals(UNRESTRICTED_RULES);
    }

    /** Returns the scope of one listener's ACL file. */
    static String ofListener(String name) {
        return "listener/" + name;
    }

    /** Returns whether the clients of a scope have ever had rules. */
    boolean hasHadRules(String scope);

    /** Records that clients of a scope have rules. */
    void recordRules(String scope);

    /**
     * Returns a result that completes when the record of a scope is stored, and the running nodes have applied it. It fails
     * if the record cannot be stored.
     */
    default CompletableFuture<?> whenApplied(String scope) {
        return CompletableFuture.completedFuture(true);
    }

    /** Returns a history that ends with the process. */
    static AclHistory inMemory() {
        Set<String> scopes = ConcurrentHashMap.newKeySet();
        return new AclHistory() {
            @Override
            public boolean hasHadRules(String scope) {
                return scopes.contains(scope);
            }

            @Override
            public void recordRules(String scope) {
                scopes.add(scope);
            }
        };
    }
}
