package io.covey.broker.session;

import io.covey.broker.delivery.DeliveryProgress;
import io.covey.broker.delivery.SlowConsumers;
import io.covey.broker.event.ConnectionRecorder;
import io.covey.broker.memory.ClientMemory;
import io.covey.broker.publish.PublishPipeline;
import io.covey.broker.shared.GroupMember;
import io.covey.broker.shared.SharedMemberships;
import io.covey.broker.spi.ClientConnection;
import io.covey.broker.subscribe.ConnectionSubscriptions;
import io.covey.broker.subscribe.SubscribingClient;
import io.covey.connection.Connection;

/** Creates the parts of one connection, each with the collaborators that it needs from the shard. */
public interface ConnectionParts {
    NetworkInput input(ShardConnection client, WireOutput output, ClientReceiver receiver);

    DeliveryProgress progress();

    SlowConsumers slowConsumers();

    ClientMemory memory(ShardConnection client);

    PublishPipeline pipeline(ShardConnection client, WireOutput output, ClientConnection wire);

    SharedMemberships memberships(GroupMember client);

    ConnectionSubscriptions subscriptions(
            SubscribingClient client, PublishPipeline pipeline, SharedMemberships memberships);

    ClientEffects effects(ShardConnection client, WireOutput output, ClientReceiver receiver);

    Connection protocol(ClientConnection wire, WireOutput output, PublishPipeline pipeline, ClientEffects effects);

    SessionOpener opener(ShardConnection client, WireOutput output, Connection protocol);

    ConnectionTeardown teardown(ShardConnection client, ClientReceiver receiver, PublishPipeline pipeline);

    ConnectionRecorder recorder();
}
