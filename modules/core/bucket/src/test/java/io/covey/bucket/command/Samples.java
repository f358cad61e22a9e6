package io.covey.bucket.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueLimits;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.QueueOverflow;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.SharedStrategy;
import io.covey.bucket.model.event.ClientDetails;
import io.covey.bucket.model.event.DeliveryOutcome;
import io.covey.bucket.model.event.TrackedMessage;
import io.covey.bucket.tenant.TenantSizes;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import io.covey.routing.ShardAddress;
import io.covey.routing.Subscription;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Named samples for {@link GoldenBytesTest}, and the values that they share. Neighbouring fields differ, and numbers
 * exceed one byte, so that a swapped field or another integer encoding changes the bytes.
 */
@NullMarked
abstract class Samples<T> {
    static final String GROUP = "$share/g/a";
    static final long LONG = 1L << 40;
    static final ShardAddress SHARD = new ShardAddress(-7, 300);
    static final DeduplicationId ORIGIN = new DeduplicationId("c:p", 201, 202, 203);
    static final QueueName QUEUE = new QueueName(GROUP, true, 3, false);
    static final GroupLayout LAYOUT = new GroupLayout(SharedStrategy.HASH_TOPIC, 204);
    static final GroupSize SIZE = new GroupSize(205, 206, 207, -1);
    static final SharedPolicy POLICY = new SharedPolicy(SharedStrategy.STICKY, 208);
    static final QueueLimits LIMITS = new QueueLimits(209, 210, 211);
    static final GroupDeclaration DECLARATION = new GroupDeclaration(
            "g", POLICY, LIMITS, QueueOverflow.REFUSE, new GroupDeclaration.Retries(212, 13, 214, 215, 216));
    static final List<Subscription> SUBSCRIPTIONS =
            List.of(new Subscription("a/#", QoS.EXACTLY_ONCE, true, false, 2, 217));
    static final ClientDetails CLIENT = new ClientDetails(
            "n", "tcp", "u", "peer", "local", 218, new ClientDetails.Options(5, false, true, 219, 220, 221));
    static final DeliveryOutcome OUTCOME =
            new DeliveryOutcome(new TrackedMessage("id", "t", QoS.AT_LEAST_ONCE, 222), GROUP, "expired");
    static final Result.SessionSummary SESSION = new Result.SessionSummary("c", true, -1, 223, 224, 225, 226, 227);

    final Map<String, T> byName = new LinkedHashMap<>();
    final Message message;

    Samples(String payload) {
        Properties properties = Properties.builder().addUserProperty("k", "v").build();
        message = new Message("t", payload.getBytes(UTF_8), QoS.EXACTLY_ONCE, true, properties, 228, 229);
    }

    static TenantSizes tenantSizes() {
        TenantSizes sizes = new TenantSizes();
        sizes.add("acme", 230, 231);
        return sizes;
    }

    final void add(T sample) {
        add("", sample);
    }

    /** Adds a sample under the name of its record, followed by that of its variant. */
    final void add(String variant, T sample) {
        String name = sample.getClass().getName().replaceAll(".*\\.", "").replace('$', '.');
        if (byName.put(variant.isEmpty() ? name : name + "/" + variant, sample) != null) {
            throw new IllegalArgumentException("duplicate sample " + name + "/" + variant);
        }
    }
}
