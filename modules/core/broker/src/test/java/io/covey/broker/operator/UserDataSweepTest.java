package io.covey.broker.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.operator.UserDataSweep.Totals;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.bucket.command.DelayedCommand;
import io.covey.bucket.command.UserDataQuery;
import io.covey.bucket.command.UserDataQuery.Kind;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Identity;
import io.covey.protocol.Message;
import io.covey.protocol.QoS;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** In these tests, a client id is {@code NAME:OWNER}. Its user is ann, unless the owner is bob. */
@NullMarked
class UserDataSweepTest implements DueMessageAuthorizer {
    private final TestCluster cluster = new TestCluster().with((connect, peer, reply) -> {
        String owner = connect.clientId().replaceFirst(".*:", "");
        String user = owner.equals("bob") ? "bob" : "ann";
        boolean anonymous = owner.equals("anonymous");
        Credential credential = new Credential() {
            @Override
            public @Nullable String revocation() {
                return null;
            }

            @Override
            public String subject() {
                return anonymous ? "anonymous" : user;
            }
        };
        Namespace namespace = connect.clientId().startsWith("tenant") ? Namespace.of("acme") : Namespace.GLOBAL;
        reply.accept(AuthenticationStep.success(new IsolatedPermissions(Permissions.ALL, namespace))
                .identifiedBy(credential, anonymous || owner.equals("unbound") ? null : owner)
                .withIdentity(new Identity(user, user, Map.of(), anonymous ? "" : "password-file")));
    });

    private final TestCluster.TestNode node = cluster.start(1, 1);

    @BeforeEach
    void install() {
        node.node.authorizeDueMessages(this);
    }

    @Override
    public boolean mayPublish(String clientId, String subject, Message message) {
        return true;
    }

    @Override
    public String userOf(String subject) {
        return subject.equals("anonymous") ? "" : subject;
    }

    private Totals sweep(Kind kind, boolean deletes, String user) {
        List<Totals> done = new ArrayList<>();
        node.node.userData().run(new UserDataQuery(kind, new TreeSet<>(List.of(user))), deletes, done::add);
        cluster.time.pass(500);
        assertThat(done).singleElement().extracting(Totals::missing).isEqualTo(List.of());
        return done.getFirst();
    }

    private TestClient connect(String clientId) {
        return node.client(0).connect(clientId, false, 3_600);
    }

    @Test // [tenant isolation]
    void onlyTheUsersOwnSessionsAreDeleted() {
        List.of("a:ann", "b:bob", "c:unbound", "d:anonymous", "e:$attribute/7", "tenant:ann")
                .forEach(id -> connect(id).disconnect());
        cluster.time.pass(100);

        assertThat(sweep(Kind.SESSIONS, true, "ann").examples()).containsExactlyInAnyOrder("a:ann", "c:unbound");
        assertThat(sweep(Kind.SESSIONS, false, "ann").items()).isZero();
        assertThat(sweep(Kind.SESSIONS, false, "$tenants/acme/ann").examples())
                .containsExactly("$tenants/acme/tenant:ann");
    }

    @Test
    void aConnectedSessionIsLeftForAnotherPass() {
        TestClient device = connect("a:ann");
        assertThat(sweep(Kind.SESSIONS, true, "ann"))
                .extracting(Totals::items, Totals::left)
                .containsExactly(0L, 1L);

        device.disconnect();
        cluster.time.pass(100);
        assertThat(sweep(Kind.SESSIONS, true, "ann"))
                .extracting(Totals::items, Totals::left)
                .containsExactly(1L, 0L);
    }

    @Test
    void delayedMessagesAreCancelledInSlices() {
        for (String id : List.of("a:ann", "b:bob", "d:anonymous")) {
            TestClient device = connect(id);
            for (int i = 0; i < 600; i++) {
                device.publish("$delayed/3600/door", "open", QoS.AT_LEAST_ONCE);
                cluster.time.pass(2);
            }
        }
        cluster.time.pass(100);

        assertThat(sweep(Kind.DELAYED, false, "ann").items()).isEqualTo(600);
        assertThat(sweep(Kind.DELAYED, true, "ann").items()).isEqualTo(600);
        assertThat(cluster.buckets.commands(DelayedCommand.Cancel.class)).hasSize(600);
        assertThat(sweep(Kind.DELAYED, false, "bob").items()).isEqualTo(600);
    }
}
