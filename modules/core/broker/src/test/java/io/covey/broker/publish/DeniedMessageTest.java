package io.covey.broker.publish;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.covey.broker.TestClient;
import io.covey.broker.TestCluster;
import io.covey.broker.spi.DueMessageAuthorizer;
import io.covey.bucket.command.MaintenanceCommand;
import io.covey.bucket.command.Result;
import io.covey.bucket.deadletter.DeadLetterBudget;
import io.covey.bucket.deadletter.DeniedQueue;
import io.covey.bucket.deadletter.MessageLetter;
import io.covey.bucket.model.DropReason;
import io.covey.bucket.model.FormatVersion;
import io.covey.connection.spi.AuthenticationStep;
import io.covey.connection.spi.Credential;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.IsolatedPermissions;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.ProtocolVersion;
import io.covey.protocol.QoS;
import io.covey.protocol.packet.Connect;
import io.covey.protocol.packet.Publish;
import io.covey.protocol.topic.Namespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A message that the ACL denies becomes a dead letter of its user, and does not stop its client. */
@NullMarked
class DeniedMessageTest implements DueMessageAuthorizer, DeadLetterBudget {
    private Namespace namespace = Namespace.GLOBAL;
    private DenialPolicy policy = DenialPolicy.DEFAULT;
    private boolean allowed;
    private boolean allowedWhenDue;
    private boolean deleted;
    private long share = 1 << 20;

    private final TestCluster cluster = new TestCluster().with((connect, peer, reply) -> {
        Acl acl = new Acl(connect.clientId().replaceFirst("-.*", ""));
        reply.accept(AuthenticationStep.success(new IsolatedPermissions(acl, this.namespace))
                .identifiedBy(acl, null));
    });

    private TestCluster.@Nullable TestNode started;

    private final class Acl implements Permissions, Credential {
        private final String user;

        Acl(String user) {
            this.user = user;
        }

        @Override
        public boolean mayPublish(String topic, QoS qos, boolean retain) {
            return allowed || topic.equals("free");
        }

        @Override
        public boolean maySubscribe(String filter, QoS qos, boolean shared) {
            return true;
        }

        @Override
        public boolean mayReceive(String topic) {
            return true;
        }

        @Override
        public DenialPolicy denialPolicy() {
            return policy;
        }

        @Override
        public @Nullable String revocation() {
            return null;
        }

        @Override
        public String subject() {
            return user;
        }
    }

    @Override
    public boolean mayPublish(String clientId, String subject, Message message) {
        return allowedWhenDue;
    }

    @Override
    public boolean isDeleted(String clientId, String subject) {
        return deleted;
    }

    @Override
    public String userOf(String subject) {
        return subject;
    }

    @Override
    public long limitForDenied(String tenant, long quotaBytes) {
        return share;
    }

    private TestCluster.TestNode node() {
        if (started == null) {
            started = cluster.start(1, 1);
            started.node.authorizeDueMessages(this);
            started.node.state().setDeadLetterBudget(this);
        }
        return started;
    }

    private TestClient connect(String clientId, Connect.@Nullable Will will) {
        TestClient device = node().client(0);
        device.packet(
                new Connect(ProtocolVersion.V3_1_1, false, false, 60, Properties.EMPTY, clientId, will, null, null));
        cluster.time.pass(20);
        return device;
    }

    private TestClient subscriber() {
        TestClient backend = node().client(0).connect("backend", true, 0);
        backend.subscribe("#", QoS.AT_LEAST_ONCE);
        return backend;
    }

    private TestClient publish(String clientId, String... topics) {
        TestClient device = connect(clientId, null);
        for (int i = 0; i < topics.length; i++) {
            device.packet(
                    new Publish(false, QoS.AT_LEAST_ONCE, false, topics[i], i + 1, Properties.EMPTY, new byte[1_000]));
        }
        cluster.time.pass(200);
        return device;
    }

    private List<MessageLetter> lettersOf(String user) {
        String queue = DeniedQueue.of(namespace.id("any"), user);
        List<MessageLetter> letters = new ArrayList<>();
        node().node
                .command(
                        queue,
                        new MaintenanceCommand.ReadQueue(queue, false, 100),
                        result -> ((Result.QueueContents) requireNonNull(result))
                                .first()
                                .forEach(entry -> letters.add(requireNonNull(MessageLetter.decode(entry.message())))));
        cluster.time.pass(50);
        return letters;
    }

    private void loseConnectionWithWill() {
        allowed = true;
        TestClient device =
                connect("ann", new Connect.Will("state", new byte[] {1}, QoS.AT_MOST_ONCE, false, Properties.EMPTY));
        allowed = false;
        device.breakConnection();
        cluster.time.pass(200);
    }

    @Test // [MQTT311-3.3.5-2]
    void theOtherTopicsOfTheClientKeepWorking() {
        TestClient backend = subscriber();
        TestClient device = publish("ann-1", "door", "free", "$SYS/x");

        assertThat(device.pubAcks()).containsExactly(1, 2, 3);
        assertThat(backend.payloads()).hasSize(1);
        assertThat(lettersOf("ann"))
                .extracting(each -> each.message().topic(), MessageLetter::clientId, MessageLetter::subject)
                .containsExactly(tuple("door", "ann-1", "ann"));
        assertThat(node().events.dropped).isEmpty();
    }

    @Test
    void beyondItsShareOnlyTheUsersOwnDeniedMessagesAreDropped() {
        share = 3_000;
        TestClient backend = subscriber();
        publish("ann-1", "door", "door");
        TestClient second = publish("ann-2", "door", "door", "free");
        publish("bob", "door");

        assertThat(second.pubAcks()).containsExactly(1, 2, 3);
        assertThat(backend.payloads()).hasSize(1);
        assertThat(lettersOf("ann")).hasSize(2);
        assertThat(lettersOf("bob")).hasSize(1);
        assertThat(node().events.dropped).isEqualTo(Map.of(DropReason.NOT_AUTHORIZED, 2));
    }

    @Test // [exactly once]
    void aResendAtQos2IsNotDeliveredAfterTheAclHasChanged() {
        TestClient backend = subscriber();
        TestClient first = connect("ann", null);
        first.acknowledges = false;
        first.publish("door", "open", QoS.EXACTLY_ONCE, false, 1, false);
        cluster.time.pass(100);
        first.breakConnection();

        allowed = true;
        TestClient second = connect("ann", null);
        second.publish("door", "open", QoS.EXACTLY_ONCE, false, 1, true);
        cluster.time.pass(100);
        second.publish("door", "shut", QoS.EXACTLY_ONCE, false, 1, false);
        cluster.time.pass(100);

        assertThat(backend.payloads()).containsExactly("shut");
        assertThat(lettersOf("ann")).hasSize(1);
    }

    @Test
    void theLetterOfADelayedPublishHasItsDueTime() {
        publish("ann", "door", "$delayed/3600/door");

        List<MessageLetter> letters = lettersOf("ann");
        assertThat(letters.get(1).message().publishedAtMillis()
                        - letters.get(0).message().publishedAtMillis())
                .isBetween(3_600_000L, 3_601_000L);
    }

    @Test // [tenant isolation]
    void aTenantsUserHasItsOwnQueue() {
        namespace = Namespace.of("acme");
        assertThat(publish("ann", "door", "$tenants/other/door").pubAcks()).containsExactly(1, 2);

        assertThat(lettersOf("ann")).extracting(each -> each.message().topic()).containsExactly("$tenants/acme/door");
        namespace = Namespace.GLOBAL;
        assertThat(lettersOf("ann")).isEmpty();
    }

    @Test // [tenant isolation]
    void anOutsiderStoresNothingInATenant() {
        assertThat(publish("ann", "$tenants/acme/door").closed).isTrue();
        assertThat(lettersOf("ann")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"REJECT, 0", "DROP, 1", "DISCONNECT, 0"})
    void theOtherPoliciesKeepNothing(DenialPolicy.Publish action, int acknowledged) {
        policy = new DenialPolicy(action, true);
        TestClient device = publish("ann", "door");

        assertThat(device.pubAcks()).hasSize(acknowledged);
        assertThat(device.closed).isEqualTo(acknowledged == 0);
        assertThat(lettersOf("ann")).isEmpty();
    }

    @Test
    void thePreviousFormatClosesTheConnection() {
        cluster.atFormat(FormatVersion.DENIED_LETTERS - 1);
        TestClient device = publish("ann", "door");

        assertThat(device.pubAcks()).isEmpty();
        assertThat(device.closed).isTrue();
    }

    @Test
    void aWillIsKeptRegardlessOfTheShare() {
        share = 0;
        TestClient backend = subscriber();
        loseConnectionWithWill();

        assertThat(backend.payloads()).isEmpty();
        assertThat(lettersOf("ann")).extracting(each -> each.message().topic()).containsExactly("state");
    }

    @Test
    void aWillThatOnlyTheCredentialsOfTheConnectAllowIsNotPublished() {
        allowedWhenDue = true;
        TestClient backend = subscriber();
        loseConnectionWithWill();

        assertThat(backend.payloads()).isEmpty();
    }

    @Test
    void theWillOfADeletedUserIsNotKept() {
        deleted = true;
        loseConnectionWithWill();

        assertThat(lettersOf("ann")).isEmpty();
        assertThat(node().events.dropped).isEqualTo(Map.of(DropReason.DELETED, 1));
    }
}
