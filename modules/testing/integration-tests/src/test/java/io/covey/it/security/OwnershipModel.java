package io.covey.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The oracle of {@link OwnershipModelTest}. It records what the users did, and decides which deliveries are allowed. */
final class OwnershipModel {
    static final String PLANT = "plant/#";
    static final String JOBS = "$share/jobs/jobs";
    static final String AUDIT = "$share/audit/audit";

    /** The current step of the test, which orders all records. */
    int step;

    private final List<Published> published = new ArrayList<>();
    private final List<Subscribed> subscriptions = new ArrayList<>();
    private final Map<String, Account> idOwners = new HashMap<>();
    private final Map<String, Account> jobOwners = new HashMap<>();
    private final Map<String, Set<Integer>> owed = new HashMap<>();

    /** A user from its creation to its deletion. A namesake is another account. */
    final class Account {
        final String tenant;
        final String name;

        /** The topics and groups that its rules allow, from each step on. */
        private final NavigableMap<Integer, Set<String>> grants = new TreeMap<>();

        Account(String tenant, String name) {
            this.tenant = tenant;
            this.name = name;
        }

        String user() {
            return scoped(name);
        }

        String scoped(String local) {
            return tenant.isEmpty() ? local : "$tenants/" + tenant + "/" + local;
        }

        void grant(Set<String> topics) {
            grants.put(step, topics);
        }

        boolean mayRead(String clientId, String topic) {
            return couldRead(clientId, topic, step, step);
        }

        private boolean couldRead(String clientId, String topic, int from, int to) {
            return topic.equals("commands/" + clientId)
                    || grants.subMap(grants.floorKey(from), true, to, true).values().stream()
                            .anyMatch(topics -> topics.contains(topic));
        }

        @Override
        public String toString() {
            return user() + " since step " + grants.firstKey();
        }
    }

    /** @param jobOwner the account that had joined the undeclared group last, or null */
    private record Published(String tenant, String topic, int step, Account jobOwner) {}

    private static final class Subscribed {
        Account account;
        String clientId;
        String filter;
        boolean persistent;
        int from;
        int to = Integer.MAX_VALUE;

        boolean matches(String topic) {
            return filter.equals(PLANT)
                    ? topic.startsWith("plant/")
                    : filter.equals(topic) || filter.endsWith("/" + topic);
        }

        boolean isOpen(Account owner, String id) {
            return account == owner && clientId.equals(id) && to == Integer.MAX_VALUE;
        }
    }

    /** Records a publish, and returns its payload. */
    String publish(String tenant, String topic) {
        int number = published.size();
        published.add(new Published(tenant, topic, step, jobOwners.get(tenant)));
        for (Subscribed each : subscriptions) {
            if (each.persistent
                    && each.to == Integer.MAX_VALUE
                    && !each.filter.startsWith("$share/")
                    && each.account.tenant.equals(tenant)
                    && each.matches(topic)
                    && each.account.couldRead(each.clientId, topic, each.from, each.from)) {
                owed.computeIfAbsent(each.account.scoped(each.clientId), id -> new HashSet<>())
                        .add(number);
            }
        }
        return Integer.toString(number);
    }

    Account ownerOf(String scopedId) {
        return idOwners.get(scopedId);
    }

    void connected(Account account, String clientId, boolean accepted) {
        Account owner = idOwners.get(account.scoped(clientId));
        assertThat(accepted)
                .as("%s connects as %s, which belongs to %s", account, clientId, owner)
                .isEqualTo(owner == null || owner == account);
        if (accepted) {
            idOwners.put(account.scoped(clientId), account);
        }
    }

    void subscribed(Account account, String clientId, String filter, boolean persistent, boolean accepted) {
        if (filter.equals(JOBS)) {
            Account owner = jobOwners.get(account.tenant);
            if (account.mayRead(clientId, "jobs") && (owner == null || owner == account)) {
                assertThat(accepted).as("%s joins its own group", account).isTrue();
            }
            if (accepted) {
                jobOwners.put(account.tenant, account);
            }
        }
        boolean isMember =
                subscriptions.stream().anyMatch(each -> each.isOpen(account, clientId) && each.filter.equals(filter));
        if (filter.equals(AUDIT) && !isMember) {
            assertThat(accepted)
                    .as("%s joins the declared group", account)
                    .isEqualTo(account.mayRead(clientId, "audit") && account.mayRead(clientId, AUDIT));
        }
        if (accepted && !isMember) {
            Subscribed added = new Subscribed();
            added.account = account;
            added.clientId = clientId;
            added.filter = filter;
            added.persistent = persistent;
            added.from = step;
            subscriptions.add(added);
        }
    }

    void unsubscribed(Account account, String clientId, String filter) {
        subscriptions.stream()
                .filter(each -> each.isOpen(account, clientId) && each.filter.equals(filter))
                .forEach(each -> each.to = step);
    }

    void sessionEnded(Account account, String clientId) {
        subscriptions.stream().filter(each -> each.isOpen(account, clientId)).forEach(each -> each.to = step);
        owed.remove(account.scoped(clientId));
    }

    void deleted(Account account, List<String> clientIds) {
        for (String clientId : clientIds) {
            if (idOwners.remove(account.scoped(clientId), account)) {
                sessionEnded(account, clientId);
            }
        }
    }

    /** Fails unless this client may have the message. */
    void received(Account account, String clientId, String payload, boolean retained) {
        int number = Integer.parseInt(payload);
        Published message = published.get(number);
        boolean allowed = message.tenant.equals(account.tenant)
                && subscriptions.stream()
                        .filter(each -> each.account == account && each.clientId.equals(clientId))
                        .anyMatch(each -> each.matches(message.topic) && allows(each, message, retained));
        assertThat(allowed)
                .as("%s as %s received %s, retained=%s", account, clientId, message, retained)
                .isTrue();
        owed.getOrDefault(account.scoped(clientId), new HashSet<>()).remove(number);
    }

    private boolean allows(Subscribed subscription, Published message, boolean retained) {
        Account account = subscription.account;
        if (subscription.filter.equals(JOBS)) {
            return message.jobOwner == account;
        }
        if (subscription.filter.equals(AUDIT)) {
            return true; // the operator owns the group, and its rule was checked at the SUBSCRIBE
        }
        int until = retained ? Math.min(step, subscription.to) : message.step;
        return subscription.from <= until
                && until <= subscription.to
                && account.couldRead(subscription.clientId, message.topic, subscription.from, until);
    }

    /** Returns the messages that persistent sessions have not received, although they could read them when they subscribed. */
    Map<String, Set<Integer>> missing() {
        return owed.entrySet().stream()
                .filter(each -> !each.getValue().isEmpty())
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }
}
